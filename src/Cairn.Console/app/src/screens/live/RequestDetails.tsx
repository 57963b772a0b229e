import { Fragment } from 'react';
import type { Request, Span } from '../../api/diagnostics';
import { bytes, utc } from '../../format';
import { Copy } from '../../parts/Answers';
import { Link } from '../../parts/Button';
import { Facts, SidePanel } from '../../parts/Panel';
import { Note, Tag } from '../../parts/State';
import { isSlow, stateOf, subjectOf, took } from './entries';
import css from './Live.module.css';

const steps: Record<string, [text: string, colour: string]> = {
  authorize: ['Signature and policy', 'c6'],
  operation: ['Time until the response', 'c6'],
  readRecord: ['Finding the current version', 'c3'],
  prepare: ['Reserving the key', 'c3'],
  writeRecord: ['Committing the version', 'c3'],
  holdShards: ['Holding the shards', 'c3'],
  readShard: ['Reading shards', 'c1'],
  writeShard: ['Writing shards', 'c1'],
  send: ['Sending to the client', 'c2'],
};

/** Below this size the time of a request says nothing about throughput. */
const RatedBytes = 100_000;

/** A request of the trace with where its time went, or one of the audit with its record. */
export function RequestDetails({ request: r, onClose }: { request: Request; onClose: () => void }) {
  const size = r.receivedBytes + r.sentBytes;
  const decision = r.record?.decision;
  return (
    <SidePanel
      title={
        <span className={css.title}>
          <Tag state={stateOf(r.status)}>{r.status}</Tag> {r.operation} <small>{took(r.durationMs)}</small>
        </span>
      }
      note={<span className="name-long">{subjectOf(r)}</span>}
      onClose={onClose}>
      {r.spans && <Spans spans={r.spans} totalMs={r.durationMs} />}
      <Facts
        items={[
          ['Error', r.error],
          ['User', r.accessKey ? `${r.user ?? 'not verified'}, key ${r.accessKey}` : (r.user ?? 'anonymous')],
          [decision?.allowed ? 'Allowed by' : 'Denied by', decision?.policy && `${decision.policy}, statement ${decision.statement}`],
          ['Source IP', r.client && <span className="mono">{r.client}</span>],
          ['User agent', r.userAgent],
          ['Bytes', size > 0 && bytes(size) + (size < RatedBytes ? '' : ` at ${bytes((size * 1000) / r.durationMs)}/s`)],
          ['Node', r.node],
          ['Completed', utc(r.time)],
          [
            'Request ID',
            <span className={css.id}>
              <span className="mono">{r.id}</span> <Copy text={r.id} label="Copy request ID" />
            </span>,
          ],
        ]}
      />
      {r.record && <pre className={`name-long ${css.text}`}>{JSON.stringify(r.record, null, 2)}</pre>}
    </SidePanel>
  );
}

function Spans({ spans, totalMs }: { spans: Span[]; totalMs: number }) {
  const odd = spans.find(s => s.fault) ?? spans.find(s => isSlow(s, spans));
  const instead = odd && spans.find(s => s.step === odd.step && s.isSubstitute && s !== odd);
  const part = (ms: number) => `${(100 * ms) / totalMs}%`;
  return (
    <>
      {odd && (
        <Note state={odd.fault ? 'bad' : 'warn'}>
          <strong>
            Drive {odd.drive} on {odd.node} {odd.fault ? `failed (${odd.fault})` : 'was slow'}.
          </strong>{' '}
          {instead && `After ${took(Math.max(0, instead.startMs - odd.startMs))}, the request used another drive.`}{' '}
          <Link to={`/cluster?drive=${odd.driveId}`}>View drive</Link>
        </Note>
      )}
      <ul className={css.spans} aria-label="Time spent">
        {[...new Set(spans.map(s => s.step))].map(step => {
          const [text, usual] = steps[step] ?? [step, 'c6'];
          const own = spans.filter(s => s.step === step);
          return (
            <Fragment key={step}>
              {own[0]!.node && <li>{text}</li>}
              {own.map((s, i) => {
                const colour = s.fault ? 'bad' : isSlow(s, spans) ? 'warn' : s.isSubstitute ? 'ok' : usual;
                return (
                  <li key={i}>
                    <span className={s.node && css.drive}>
                      {s.node ? `${s.node}, drive ${s.drive}${s.isSubstitute ? ' (fallback)' : ''}` : text}
                    </span>
                    <span className={css.track}>
                      <span style={{ marginLeft: part(s.startMs), width: part(s.durationMs), background: `var(--${colour})` }} />
                    </span>
                    <span className="number note" title={s.isUnanswered ? 'The request did not wait for this drive.' : undefined}>
                      {s.isUnanswered && '>'}
                      {took(s.durationMs)}
                    </span>
                  </li>
                );
              })}
            </Fragment>
          );
        })}
      </ul>
    </>
  );
}
