import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { EventTargetReport } from '../../api/types';
import { time } from '../../format';
import { useMay } from '../../frame/session';
import { Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Select, TextField } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { Note, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { useSaving } from '../../parts/useSaving';
import { setEventRule, targetOf, useEventRules, type EventRule } from './notification';
import css from './Settings.module.css';

const Kinds = [
  { value: 's3:ObjectCreated:*,s3:ObjectRemoved:*', text: 'created and deleted objects' },
  { value: 's3:ObjectCreated:*', text: 'created objects' },
  { value: 's3:ObjectRemoved:*', text: 'deleted objects' },
];

function describe({ events, prefix, suffix }: EventRule): string {
  const sent = events.filter(e => /^s3:Object(Created|Removed)/.test(e)).sort();
  const kinds = Kinds.find(k => k.value === sent.join())?.text ?? sent.join(', ');
  return `${kinds}${prefix && ` under ${prefix}`}${suffix && ` ending in ${suffix}`}`;
}

export function Events({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const rules = useEventRules(bucket);
  const targets = useQuery({
    queryKey: ['bucket', bucket, 'events', 'targets'],
    queryFn: ({ signal }) => admin.eventTargets(signal),
    enabled: useMay()('admin:ServerInfo'),
    refetchInterval: 5000,
  });
  const [isAdding, add] = useState(false);
  const [removed, askRemove] = useState<EventRule | null>(null);
  if (rules.isPending) return <Loading rows={1} />;
  if (rules.isError) return <Failure error={rules.error} retry={() => void rules.refetch()} />;

  const set = async (rule: EventRule, isThere: boolean) => {
    await setEventRule(bucket, rule, isThere);
    await client.invalidateQueries({ queryKey: ['bucket', bucket, 'events'] });
    add(false);
  };
  const reportOf = (rule: EventRule) => targets.data?.find(t => targetOf(t.arn) === targetOf(rule.arn));
  const troubled = targets.data?.filter(t => (t.error || t.lostAt) && rules.data.some(r => reportOf(r) === t));
  return (
    <>
      {rules.data.length > 0 && (
        <Panel isFlush>
          <Table
            label="Event notifications"
            rows={rules.data}
            rowKey={r => String(rules.data.indexOf(r))}
            columns={[
              { name: 'Target', cell: r => <strong>{targetOf(r.arn)}</strong> },
              { name: 'Event types', cell: r => <span className="name-long">{describe(r)}</span> },
              { name: 'Delivery', cell: r => (targets.data ? <Delivery target={reportOf(r)} /> : 'unknown') },
              {
                name: <span className="heard">Delete</span>,
                cell: r => (
                  <Button kind="quiet" onClick={() => askRemove(r)}>
                    Delete
                  </Button>
                ),
              },
            ]}
          />
        </Panel>
      )}
      {troubled?.map(t => (
        <Note key={t.arn} state={t.error ? 'bad' : 'warn'}>
          {t.error && `${targetOf(t.arn)} is not accepting events: ${t.error}. Events are queued until it responds. `}
          {t.lostAt && `${targetOf(t.arn)} fell too far behind and lost its oldest events (${time(t.lostAt)}).`}
        </Note>
      ))}
      {targets.isError && <Failure error={targets.error} retry={() => void targets.refetch()} />}
      {targets.data?.length === 0 ? (
        <Note state="off">
          No webhook is configured. Set <code className="name-long">CAIRN_NOTIFY_WEBHOOK_ENDPOINT</code> on all nodes.
        </Note>
      ) : isAdding ? (
        <NewEventRule targets={targets.data} onAdd={rule => set(rule, true)} onClose={() => add(false)} />
      ) : (
        <div>
          <Button disabled={targets.isLoading} onClick={() => add(true)}>
            Create event notification
          </Button>
        </div>
      )}
      {removed !== null && (
        <Ask
          title="Delete this event notification?"
          deed="Delete notification"
          stay="Cancel"
          onClose={() => askRemove(null)}
          onDo={() => set(removed, false)}>
          {targetOf(removed.arn)} will stop receiving events for {describe(removed)}. Its queued events are dropped.
        </Ask>
      )}
    </>
  );
}

function Delivery({ target }: { target: EventTargetReport | undefined }) {
  if (target === undefined || target.state === 'missing') return <StateWord state="warn">webhook not found</StateWord>;
  if (target.state === 'unused') return <StateWord state="warn">inactive; create it again</StateWord>;
  if (target.waitingSince !== undefined)
    return <StateWord state={target.error ? 'bad' : 'work'}>pending since {time(target.waitingSince)}</StateWord>;
  return <StateWord state="ok">{target.lastSent ? `all sent, last ${time(target.lastSent)}` : 'nothing to send yet'}</StateWord>;
}

function NewEventRule({
  targets,
  onAdd,
  onClose,
}: {
  /** Undefined: the user may not list them. */
  targets: EventTargetReport[] | undefined;
  onAdd: (rule: EventRule) => Promise<void>;
  onClose: () => void;
}) {
  const { isBusy, error, save } = useSaving();
  const [fields, setFields] = useState({ arn: targets?.[0]?.arn ?? '', events: Kinds[0]!.value, prefix: '', suffix: '' });
  const field = (name: keyof typeof fields) => ({
    value: fields[name],
    onChange: (e: { target: { value: string } }) => setFields({ ...fields, [name]: e.target.value }),
  });
  return (
    <form
      className={css.rule}
      onSubmit={e => {
        e.preventDefault();
        void save(() => onAdd({ ...fields, id: '', events: fields.events.split(',') }), 'The event notification was created.');
      }}>
      <div className={css.line}>
        {targets ? (
          <Select label="Target" options={targets.map(t => ({ value: t.arn, text: targetOf(t.arn) }))} {...field('arn')} />
        ) : (
          <TextField label="Target" required placeholder="arn:minio:sqs::NAME:webhook" {...field('arn')} />
        )}
        <Select label="Event types" options={Kinds} {...field('events')} />
      </div>
      <div className={css.line}>
        <TextField label="Prefix" placeholder="optional" {...field('prefix')} />
        <TextField label="Suffix" placeholder="optional" {...field('suffix')} />
      </div>
      {error !== null && <Failure error={error} />}
      <div className={css.line}>
        <Button kind="main" type="submit" isBusy={isBusy}>
          Create notification
        </Button>
        <Button kind="quiet" onClick={onClose}>
          Cancel
        </Button>
      </div>
    </form>
  );
}
