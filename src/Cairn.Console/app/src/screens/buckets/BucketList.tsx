import { useQueryClient } from '@tanstack/react-query';
import { useCallback, useMemo, useRef, useState } from 'react';
import { type Bucket } from '../../api/s3';
import type { BucketReport } from '../../api/types';
import { useKeys } from '../../frame/keys';
import { Page } from '../../frame/Page';
import { useMay, useSession } from '../../frame/session';
import { bytes, count, counted, day, percent, utc } from '../../format';
import { IconBucket, IconPlus, IconSearch } from '../../icons';
import { Empty, Failure, Loading } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { TextField } from '../../parts/Field';
import { Tag } from '../../parts/State';
import { VirtualGrid } from '../../parts/VirtualGrid';
import { useBuckets } from '../../store/queries';
import { fullness, useBucketReports } from '../../store/usage';
import { navigate, objectsPath, Phone, useMedia, useValues } from '../../routes';
import { isDenied, useIsPublic, useVersioning } from './bucket';
import { BucketMenu } from './BucketMenu';
import { Figures, KeepFigures } from './Figures';
import { NewBucket } from './NewBucket';
import { OpenByName } from './OpenByName';
import css from './Buckets.module.css';

/** What the list can be sorted by beside names, the largest first. */
const Orders = new Map<string, (bucket: BucketReport | undefined) => number | undefined>([
  ['size', b => b?.usage?.size],
  ['objects', b => b?.usage?.objects],
  ['growth', b => b?.growth],
]);

export function BucketList() {
  const client = useQueryClient();
  const buckets = useBuckets();
  const figures = useBucketReports();
  const reports = figures.data;
  const may = useMay();
  const [values, change] = useValues();
  const search = values.get('search') ?? '';
  const order = Orders.get(values.get('sort') ?? '');
  const mayCreate = !useSession().lacks?.includes('s3:CreateBucket');
  const isNew = values.has('new') && mayCreate;
  const [active, setActive] = useState(-1);
  const isPhone = useMedia(Phone);
  const field = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => field.current?.focus() });

  const shown = useMemo(() => {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    const rank = (b: Bucket) => order?.(reports?.byName.get(b.name)) ?? Number.MIN_SAFE_INTEGER;
    return (buckets.data ?? []).filter(b => words.every(w => b.name.includes(w))).sort((a, b) => rank(b) - rank(a));
  }, [buckets.data, search, order, reports]);

  const open = useCallback((i: number) => navigate(objectsPath(shown[i]!.name)), [shown]);
  const changed = useCallback(() => void client.invalidateQueries({ queryKey: ['buckets'] }), [client]);
  const row = useCallback(
    (i: number) => (
      <BucketRow
        key={shown[i]!.name}
        bucket={shown[i]!}
        report={reports?.byName.get(shown[i]!.name)}
        total={reports?.total ?? null}
        isPhone={isPhone}
        onDeleted={changed}
      />
    ),
    [shown, reports, isPhone, changed],
  );

  const create = mayCreate && (
    <Button kind="main" icon={<IconPlus size={18} />} onClick={() => change({ new: '' })}>
      Create bucket
    </Button>
  );
  return (
    <Page crumbs={[{ text: 'Buckets' }]} isFull>
      <div className={css.tools}>
        <h1>{buckets.data === undefined ? 'Buckets' : counted(buckets.data.length, 'bucket')}</h1>
        <div className={css.search}>
          <TextField
            ref={field}
            label="Search buckets"
            isBare
            type="search"
            placeholder="Search"
            icon={<IconSearch size={18} />}
            value={search}
            onChange={e => change({ search: e.target.value || null }, { replace: true })}
          />
        </div>
        {create}
      </div>
      {buckets.isError && (
        <div className={css.answer}>
          <Failure error={buckets.error} needs="s3:ListAllMyBuckets" retry={() => void buckets.refetch()} />
          {isDenied(buckets.error) && <OpenByName />}
        </div>
      )}
      {figures.isError && shown.length > 0 && (
        <div className={css.keep}>
          <Failure title="Could not load bucket sizes." error={figures.error} retry={() => void figures.refetch()} />
        </div>
      )}
      {reports?.isKept === false && shown.length > 0 && may('admin:SetBucketTarget') && <KeepFigures />}
      {buckets.isPending && (
        <div className={css.answer}>
          <Loading rows={6} />
        </div>
      )}
      {buckets.data?.length === 0 && (
        <Empty title="There are no buckets yet." action={create}>
          A bucket is a container for objects. Each bucket has its own settings, such as permissions and lifecycle rules.
          {!mayCreate && ' Creating one requires the permission s3:CreateBucket.'}
        </Empty>
      )}
      {buckets.data !== undefined && buckets.data.length > 0 && shown.length === 0 && (
        <Empty
          title={
            <>
              No bucket has “<bdi>{search}</bdi>” in its name.
            </>
          }
          action={<Button onClick={() => change({ search: null })}>Show all {count(buckets.data.length)}</Button>}
        />
      )}
      {shown.length > 0 && (
        <div className={css.list}>
          <VirtualGrid
            label="Buckets"
            rowCount={shown.length}
            rowHeight={isPhone ? 56 : 40}
            row={row}
            active={active}
            onActive={setActive}
            onOpen={open}
            head={isPhone ? undefined : <Head />}
          />
        </div>
      )}
      {isNew && (
        <NewBucket suggested={shown.length === 0 ? search : ''} onClose={() => change({ new: null }, { replace: true })} />
      )}
    </Page>
  );
}

function Head() {
  const [values, change] = useValues();
  const sorting = (text: string, sort: string | null, className: string | undefined) => (
    <div
      role="columnheader"
      className={className}
      aria-sort={values.get('sort') !== sort ? undefined : sort === null ? 'ascending' : 'descending'}>
      <button type="button" className={css.sort} onClick={() => change({ sort }, { replace: true })}>
        {text}
      </button>
    </div>
  );
  return (
    <>
      {sorting('Name', null, css.name)}
      {sorting('Size', 'size', css.figure)}
      <div role="columnheader" className={css.share}>
        Share of total
      </div>
      {sorting('Objects', 'objects', css.figure)}
      {sorting('30 days', 'growth', css.growth)}
      <div role="columnheader" className={css.marks}>
        Versioning
      </div>
      <div role="columnheader" className={css.marks}>
        Access
      </div>
      <div role="columnheader" className={css.created}>
        Created
      </div>
      <div role="columnheader" className={css.more}>
        <span className="heard">Actions</span>
      </div>
    </>
  );
}

/** Only rows in view exist, so only these ask for their settings. */
function BucketRow({
  bucket,
  report,
  total,
  isPhone,
  onDeleted,
}: {
  bucket: Bucket;
  report: BucketReport | undefined;
  total: number | null;
  isPhone: boolean;
  onDeleted: () => void;
}) {
  const full = fullness(report);
  const versioning = useVersioning(bucket.name);
  const isPublic = useIsPublic(bucket.name);
  const protection = versioning.data === 'Enabled' ? 'enabled' : versioning.data === 'Suspended' ? 'suspended' : '';
  const readers = isPublic.data === true && <Tag state="warn">Public</Tag>;
  const made = <span title={utc(bucket.created)}>{day(bucket.created)}</span>;
  return (
    <>
      <div role="gridcell" className={css.name}>
        <IconBucket size={20} stroke={1.5} aria-hidden />
        <div>
          <Link to={objectsPath(bucket.name)} className="name" title={bucket.name} tabIndex={-1}>
            {bucket.name}
          </Link>
          {isPhone && (
            <span className="note">
              {report?.usage ? `${bytes(report.usage.size)}, ${counted(report.usage.objects, 'object')}` : made}
              {protection && `, versioning ${protection}`}
            </span>
          )}
        </div>
        {full !== null && <Tag state={full < 1 ? 'warn' : 'bad'}>{full < 1 ? `${percent(full)} of quota` : 'Quota reached'}</Tag>}
      </div>
      {isPhone ? (
        readers && <div role="gridcell">{readers}</div>
      ) : (
        <>
          <Figures report={report} total={total} />
          <div role="gridcell" className={css.marks}>
            {protection}
          </div>
          <div role="gridcell" className={css.marks}>
            {readers}
          </div>
          <div role="gridcell" className={css.created}>
            {made}
          </div>
        </>
      )}
      <div role="gridcell" className={css.more}>
        <BucketMenu bucket={bucket.name} onDeleted={onDeleted} />
      </div>
    </>
  );
}
