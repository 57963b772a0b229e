import { useQueryClient } from '@tanstack/react-query';
import { useCallback, useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react';
import { count } from '../../format';
import { useKeys } from '../../frame/keys';
import { Page } from '../../frame/Page';
import { useMayAt } from '../../frame/session';
import { Empty, Failure, Loading } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { DropHint, useDrop } from '../../parts/Drop';
import { toast } from '../../parts/toasts';
import { VirtualGrid } from '../../parts/VirtualGrid';
import { navigate, Phone, useMedia, usePath, useValues } from '../../routes';
import { bucketTabs, isDenied, useVersioning } from '../buckets/bucket';
import { OpenByName } from '../buckets/OpenByName';
import { Connect } from './Connect';
import { DeepSearch } from './DeepSearch';
import { Details } from './Details';
import { droppedOf } from './files';
import { addressOf, useListing, type Question } from './listing';
import { Head, ObjectRow } from './ObjectRow';
import { MostSorted, readOrder, sorted } from './order';
import { Rail, type RailHandle } from './Rail';
import { RowMenu, type MenuHandle } from './RowMenu';
import { has, nothing, toggle, type Selection } from './selection';
import { SelectionBar } from './SelectionBar';
import { Share } from './Share';
import { Tools } from './Tools';
import { UploadPanel } from './UploadPanel';
import { uploads, useAfterUploads } from './uploads';
import { useDelete } from './useDelete';
import css from './Objects.module.css';

/** Rows that are read before somebody reaches them. */
const Ahead = 1000;

export default function Objects({ bucket, prefix }: { bucket: string; prefix: string }) {
  const path = usePath();
  const client = useQueryClient();
  const [values, change] = useValues();
  const versioning = useVersioning(bucket);
  const may = useMayAt(bucket, prefix);
  const isPhone = useMedia(Phone);
  const [begins, after, hasDeleted] = [values.get('begins') ?? '', values.get('after') ?? '', values.has('deleted')];
  const order = readOrder(values.get('order'));
  const question = useMemo(
    (): Question => ({ bucket, prefix, begins, after, hasDeleted, order }),
    [bucket, prefix, begins, after, hasDeleted, order],
  );
  const { listing, rows: byName, isWhole, isLoading, error } = useListing(question);
  const canSort = byName.length <= MostSorted;
  const shownOrder = canSort && isWhole ? order : undefined;
  const rows = useMemo(() => (shownOrder === undefined ? byName : sorted(byName, shownOrder)), [byName, shownOrder]);
  useEffect(() => {
    if (order !== undefined && canSort && !isLoading && error === null) void listing.more();
  }, [listing, order, canSort, isLoading, error, byName]);
  const [active, setActive] = useState(-1);
  const [selection, setSelection] = useState<Selection>(nothing);
  const [shared, share] = useState<string | null>(null);
  const menu = useRef<MenuHandle>(null);
  const rail = useRef<RailHandle>(null);
  const selected = values.get('key');

  const changed = useCallback(() => {
    void listing.again();
    void client.invalidateQueries({ queryKey: ['object', bucket] });
    void client.invalidateQueries({ queryKey: ['usage', bucket] });
  }, [listing, client, bucket]);
  const { remove, dialog } = useDelete(bucket, () => {
    setSelection(nothing);
    changed();
  });

  useEffect(() => {
    setSelection(nothing);
    setActive(-1);
  }, [question]);

  // The keys are on a place in the list, where another row stands after sorting.
  useEffect(() => setActive(-1), [shownOrder]);

  useAfterUploads(changed);

  // The row whose details are open is marked also when somebody came here by its address.
  const opened = useMemo(() => (selected === null ? -1 : rows.findIndex(r => r.key === selected)), [rows, selected]);

  const open = useCallback(
    (i: number) => {
      const row = rows[i];
      if (row === undefined) return;
      navigate(row.isFolder ? addressOf({ ...question, prefix: row.key, begins: '', after: '' }) : addressOf(question, row.key));
    },
    [rows, question],
  );

  const onSelect = useCallback(
    (i: number, isOn: boolean, isRange: boolean) => {
      const from = isRange && active >= 0 ? Math.min(active, i) : i;
      const to = isRange && active >= 0 ? Math.max(active, i) : i;
      setSelection(s =>
        toggle(
          s,
          rows.slice(from, to + 1).map(r => r.key),
          isOn,
        ),
      );
      setActive(i);
    },
    [rows, active],
  );

  const row = useCallback(
    (i: number) => (
      <ObjectRow
        row={rows[i]}
        question={question}
        isPhone={isPhone}
        isSelected={rows[i] !== undefined && has(selection, rows[i].key)}
        onSelect={(isOn, isRange) => onSelect(i, isOn, isRange)}
        onMenu={button => menu.current?.open(rows[i]!, button)}
      />
    ),
    [rows, question, isPhone, selection, onSelect],
  );

  const onKey = (e: KeyboardEvent, i: number) => {
    const at = rows[i];
    if (e.key === 'Escape') {
      if (selected !== null) change({ key: null, version: null });
      else setSelection(nothing);
    } else if (at !== undefined && (e.key === 'x' || e.key === ' ')) {
      e.preventDefault();
      onSelect(i, !has(selection, at.key), e.shiftKey);
    }
  };
  useKeys({
    s: () => {
      const key = selected ?? (rows[active]?.isFolder === false ? rows[active].key : null);
      if (key !== null) share(key);
    },
  });

  const onView = useCallback(
    (first: number, last: number) => {
      rail.current?.(rows[first]?.key ?? '');
      if (last + Ahead >= rows.length && !isWhole && error === null) void listing.more();
    },
    [listing, rows, isWhole, error],
  );

  const drop = useDrop(dropped =>
    may('s3:PutObject')
      ? droppedOf(dropped).then(
          picked => uploads.add(bucket, prefix, picked),
          (e: Error) => toast(`The folder could not be read: ${e.message}`, { isBad: true }),
        )
      : toast('Uploading here requires the permission s3:PutObject.', { isBad: true }),
  );
  const hasRail = !isPhone && shownOrder === undefined && begins === '' && (after !== '' || !isWhole || rows.length > Ahead);
  const isAnySelected = selection.isAll || selection.keys.size > 0;
  return (
    <Page
      crumbs={[{ text: 'Buckets', to: '/buckets' }, { text: bucket }]}
      tabs={bucketTabs(bucket, path)}
      tabsEnd={<Connect bucket={bucket} />}
      isFull>
      <div className={css.screen} {...drop.handlers}>
        <Tools question={question} rows={rows} isWhole={isWhole} canHaveDeleted={(versioning.data ?? 'Off') !== 'Off'} />
        <div className={css.below}>
          <div className={css.main}>
            {error !== null && (
              <div className={css.answer}>
                <Failure
                  error={error}
                  needs={hasDeleted ? 's3:ListBucketVersions' : 's3:ListBucket'}
                  retry={() => void listing.more()}
                />
                {isDenied(error) && <OpenByName bucket={bucket} />}
              </div>
            )}
            {rows.length === 0 && isLoading && (
              <div className={css.answer}>
                <Loading rows={8} />
              </div>
            )}
            {after !== '' && (
              <p className={css.after}>
                Earlier names are not shown. <Link to={addressOf({ ...question, after: '' })}>Go to the start</Link>
              </p>
            )}
            {order !== shownOrder && rows.length > 0 && (
              <p className={css.after} role="status">
                {canSort
                  ? `Loading all entries to sort them: ${count(rows.length)} so far.`
                  : `Lists of more than ${count(MostSorted)} entries can only be sorted by name. Filter by prefix first.`}
              </p>
            )}
            {rows.length === 0 && isWhole && after === '' && <Nothing question={question} />}
            {rows.length > 0 && (
              <div className={css.list}>
                <VirtualGrid
                  label={`Objects in ${bucket}/${prefix}`}
                  rowCount={rows.length + (isWhole ? 0 : 1)}
                  rowHeight={isPhone ? 52 : 36}
                  row={row}
                  active={active >= 0 ? active : opened}
                  onActive={setActive}
                  onOpen={open}
                  onKey={onKey}
                  onView={onView}
                  isSelected={i => rows[i] !== undefined && has(selection, rows[i].key)}
                  head={
                    isPhone ? undefined : (
                      <Head
                        order={shownOrder}
                        onOrder={next => change({ order: next ?? null, after: null })}
                        hasVersions={question.hasDeleted}
                        canSelectAll={after === ''}
                        isAll={selection.isAll && selection.keys.size === 0}
                        isSome={isAnySelected}
                        onAll={isOn => setSelection({ isAll: isOn, keys: new Set() })}
                      />
                    )
                  }
                />
                {hasRail && <Rail question={question} handle={rail} />}
              </div>
            )}
            {isAnySelected && (
              <SelectionBar
                chosen={{ question, selection, rows }}
                onChanged={changed}
                onClear={() => setSelection(nothing)}
                onDelete={() => void remove(question, selection, rows)}
              />
            )}
          </div>
          {values.has('find') && <DeepSearch bucket={bucket} prefix={prefix} />}
          {selected !== null && (
            <Details
              key={selected}
              bucket={bucket}
              objectKey={selected}
              version={values.get('version')}
              address={v => addressOf(question, selected, v)}
              onClose={() => change({ key: null, version: null })}
              onChanged={changed}
              onShare={() => share(selected)}
              onDelete={
                may('s3:DeleteObject')
                  ? () => void remove(question, { isAll: false, keys: new Set([selected]) }, [{ key: selected, size: 0 }])
                  : null
              }
            />
          )}
        </div>
        <UploadPanel />
        {drop.isOver && may('s3:PutObject') && (
          <DropHint>
            Drop to upload into{' '}
            <strong className="name">
              {bucket}/{prefix}
            </strong>
          </DropHint>
        )}
      </div>
      <RowMenu
        handle={menu}
        bucket={bucket}
        onShare={share}
        onDelete={may('s3:DeleteObject') ? r => void remove(question, { isAll: false, keys: new Set([r.key]) }, [r]) : null}
      />
      {shared !== null && <Share bucket={bucket} objectKey={shared} onClose={() => share(null)} />}
      {dialog}
    </Page>
  );
}

function Nothing({ question }: { question: Question }) {
  const [, change] = useValues();
  const may = useMayAt(question.bucket, question.prefix);
  if (question.begins !== '') {
    return (
      <Empty
        title={
          <>
            No names here start with “<bdi>{question.begins}</bdi>”.
          </>
        }
        action={<Button onClick={() => change({ begins: null })}>Clear filter</Button>}>
        Object names are case-sensitive.
      </Empty>
    );
  }

  return (
    <Empty title={question.prefix === '' ? 'This bucket is empty.' : 'This folder is empty.'}>
      {may('s3:PutObject') ? 'Drop files or folders here, or use Upload above.' : 'Uploading here requires the permission s3:PutObject.'}
    </Empty>
  );
}
