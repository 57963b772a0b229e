import { useEffect, useState } from 'react';
import type { Cluster, Verdict } from '../../api/types';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { bytes, bytesOf, count, names, percent, time } from '../../format';
import { IconArrowRight } from '../../icons';
import { Command, Loaded } from '../../parts/Answers';
import { Button, ButtonLink, Link } from '../../parts/Button';
import { Panel } from '../../parts/Panel';
import { Mark, Progress } from '../../parts/State';
import { navigate } from '../../routes';
import { verdictSentence } from '../../store/health';
import { useBuckets, useCapacity, useCluster, useLayout, useVerdict } from '../../store/queries';
import { useBucketReports } from '../../store/usage';
import { goingOn } from '../../store/work';
import { Cairns } from '../cluster/Cairns';
import { deedOf, quotaAdvice, setupAdvice, splitCommand } from './advice';
import { Changed } from './Changed';
import { Forecast } from './Forecast';
import { Margins } from './Margins';
import { Spares } from './Spares';
import { Traffic } from './Traffic';
import css from './Overview.module.css';

const MostAdvice = 5;

/** Is all well? The answer in words, what needs somebody, and what it rests on. */
export default function Overview() {
  const may = useMay();
  const isAllowed = may('admin:ServerInfo');
  // Who may not see the machines begins with the data.
  useEffect(() => {
    if (!isAllowed) navigate('/buckets', { replace: true });
  }, [isAllowed]);
  const verdict = useVerdict();
  const cluster = useCluster();
  const buckets = useBuckets();
  if (!isAllowed) return null;
  return (
    <Page crumbs={[{ text: 'Overview' }]}>
      <div className={css.overview}>
        <Loaded query={verdict} rows={1} height={170}>
          {v => <Answer verdict={v} cluster={cluster.data} />}
        </Loaded>
        {buckets.data?.length === 0 && <Begin />}
        {may('admin:Prometheus') && <Traffic />}
        <div className={css.panels}>
          <Panel
            title="Nodes and drives"
            note={
              <Link to="/cluster" className={css.more}>
                Cluster <IconArrowRight size={16} />
              </Link>
            }>
            <Loaded query={cluster} rows={1} height={180}>
              {c => <Cairns cluster={c} />}
            </Loaded>
          </Panel>
          <Room />
        </div>
        <Changed />
      </div>
    </Page>
  );
}

function Answer({ verdict, cluster }: { verdict: Verdict; cluster: Cluster | undefined }) {
  const mayChange = useMay()('admin:Rebalance');
  const layout = useLayout();
  const sentence = verdictSentence(verdict, cluster);
  const busy = goingOn(cluster, layout.data)
    .filter(g => g.state === 'work' && g.progress !== null)
    .slice(0, 2);
  const buckets = useBucketReports().data?.byName.values() ?? [];
  const all = [...verdict.advice, ...setupAdvice(verdict), ...[...buckets].flatMap(quotaAdvice)];
  const [showsAll, setShowsAll] = useState(false);
  const advice = showsAll ? all : all.slice(0, MostAdvice);
  return (
    <div className={css.answer}>
      <div className={css.verdict}>
        {/* Read out once when it changes. */}
        <h1 aria-live="polite">
          {sentence.trouble !== null && <span className={css[sentence.state]}>{sentence.trouble}</span>} {sentence.rest}
        </h1>
        <p className={css.detail}>{sentence.detail}</p>
        <Spares verdict={verdict} />
        {verdict.safety && <Margins safety={verdict.safety} sharesDisks={verdict.drivesOnOneDevice !== undefined} />}
        {busy.map(g => (
          <div key={g.id} className={css.busy}>
            <span>
              <Link to={g.to}>
                <strong>{g.title}</strong>
              </Link>{' '}
              {g.detail}
            </span>
            <span className="number">{g.end}</span>
            <Progress value={g.progress} label={g.title} />
          </div>
        ))}
        {verdict.missing.length > 0 && (
          <p className="note">
            No data from {names(verdict.missing)} as of {time(verdict.asOf)}.
          </p>
        )}
      </div>
      <section className={css.advice}>
        <h2>{advice.some(a => a.urgency === 'bad') ? 'Action required' : 'Alerts'}</h2>
        {advice.length === 0 && (
          <p className="second">
            {verdict.code === 'well' ? 'Nothing needs your attention.' : 'No node has reported the cause yet.'}
          </p>
        )}
        <ul>
          {advice.map(a => {
            const deed = deedOf(a, cluster, mayChange);
            const { text, command } = splitCommand(a);
            return (
              <li key={`${a.code} ${a.subject} ${a.message}`}>
                <Mark state={a.urgency} />
                <div>
                  <h3 className="name-long">{deed.title}</h3>
                  <p className="second name-long">{text}</p>
                </div>
                <ButtonLink to={deed.to}>{deed.button}</ButtonLink>
                {command !== undefined && (
                  <div className={css.remedy}>
                    <Command>{command}</Command>
                  </div>
                )}
              </li>
            );
          })}
        </ul>
        {all.length > advice.length && (
          <Button onClick={() => setShowsAll(true)}>Show {count(all.length - advice.length)} more</Button>
        )}
      </section>
    </div>
  );
}

function Room() {
  const may = useMay();
  const capacity = useCapacity();
  const share = capacity.data === undefined || capacity.data.usable === 0 ? 0 : capacity.data.used / capacity.data.usable;
  return (
    <Panel
      title="Capacity"
      note={capacity.data && `The disks are ${percent(share)} full`}>
      <Loaded query={capacity} rows={1} height={80}>
        {c => (
          <div className={css.room}>
            <p>
              <strong>{bytes(Math.max(0, c.usable - c.used))}</strong> <span className="second">of free space for objects</span>
            </p>
            <div className={css.gauge}>
              <Progress value={share} label="Used" state={share >= 0.95 ? 'bad' : share >= 0.85 ? 'warn' : 'accent'} />
            </div>
            <p className="second">
              {share >= 0.85
                ? 'Add drives soon. A full store rejects writes, and healing also needs free space.'
                : `Raw disk usage is ${bytesOf(c.rawUsed, c.raw)}, including parity and any other files on the disks.`}
            </p>
            {c.missing.length === 0 && may('admin:Prometheus') && <Forecast capacity={c} />}
            {c.missing.length > 0 && <p className="note">Excludes drives of unknown size on {names(c.missing)}.</p>}
          </div>
        )}
      </Loaded>
    </Panel>
  );
}

/** A new store: three ways to begin. */
function Begin() {
  return (
    <Panel title="The store is empty. Get started">
      <ul className={css.begin}>
        <li>
          <h3>Store your first objects</h3>
          <p className="second">Create a bucket, then drop files and folders into it.</p>
          <ButtonLink kind="main" to="/buckets?new">
            Create bucket
          </ButtonLink>
        </li>
        <li>
          <h3>Connect an application</h3>
          <p className="second">Create an access key for it. Any S3 client works.</p>
          <ButtonLink to="/access/keys">Access keys</ButtonLink>
        </li>
        <li>
          <h3>Add a user</h3>
          <p className="second">Users see only what their policies allow.</p>
          <ButtonLink to="/access/users">Users</ButtonLink>
        </li>
      </ul>
    </Panel>
  );
}
