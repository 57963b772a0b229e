import { useQuery } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { Backup, BackupTask } from '../../api/types';
import { bytes, counted, duration, time, utc } from '../../format';
import { Page } from '../../frame/Page';
import { Command, Loaded } from '../../parts/Answers';
import { Facts, Panel } from '../../parts/Panel';
import { Note, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { interval, summary } from './summary';
import css from './Backup.module.css';

const TaskTitles = { run: 'Backup run', verification: 'Verification', sampleRestore: 'Sample restore', pruning: 'Pruning' };

/** Shows the age and the results of the store's scheduled backup. */
export default function BackupPage() {
  const backup = useQuery({ queryKey: ['backup'], queryFn: ({ signal }) => admin.backup(signal), refetchInterval: 5_000 });
  return (
    <Page crumbs={[{ text: 'Backup' }]}>
      <Loaded query={backup} rows={1} height={220}>
        {report => <Report backup={report} />}
      </Loaded>
    </Page>
  );
}

function Report({ backup }: { backup: Backup }) {
  const [title, detail] = summary(backup);
  const { schedule, problem } = backup;
  return (
    <div className={css.page}>
      <header>
        <h1>{title}</h1>
        <p className="second">{detail}</p>
      </header>
      {problem && (
        <Note state="bad">
          <span className="name-long">{problem}</span>
        </Note>
      )}
      {backup.state === 'off' && <Setup />}
      {schedule && (
        <>
          <Tasks tasks={backup.tasks} />
          <Panel title="Schedule" note="Set in the nodes' configuration">
            <Facts
              items={[
                ['Target', <span className="mono name-long">{schedule.target}</span>],
                ['Runs every', interval(schedule.everySeconds)],
                ['Verified every', interval(schedule.verifyEverySeconds)],
                ['Kept for', interval(schedule.keepSeconds)],
              ]}
            />
          </Panel>
        </>
      )}
    </div>
  );
}

function Tasks({ tasks }: { tasks: BackupTask[] }) {
  const rows = Object.entries(TaskTitles).map(([name, title]) => ({ title, task: tasks.find(task => task.name === name) }));
  const moment = (when: string) => <time title={utc(when)}>{time(when)}</time>;
  return (
    <Panel isFlush>
      <Table
        label="The latest attempt at each task"
        rows={rows}
        rowKey={row => row.title}
        columns={[
          { name: 'Task', cell: ({ title }) => <strong>{title}</strong> },
          { name: 'Result', cell: ({ task }) => <Result task={task} /> },
          { name: 'Started', cell: ({ task }) => task && moment(task.started) },
          { name: 'Duration', cell: ({ task }) => task && duration((Date.parse(task.ended) - Date.parse(task.started)) / 1000) },
          { name: 'Data', cell: ({ task }) => task && task.error == null && amount(task) },
          { name: 'Node', cell: ({ task }) => task?.node },
          { name: 'Last success', cell: ({ task }) => task && (task.lastSuccess ? moment(task.lastSuccess) : 'never') },
        ]}
      />
    </Panel>
  );
}

function amount({ name, versionCount, sizeBytes }: BackupTask): string {
  if (name === 'pruning') return `${bytes(sizeBytes)} rewritten`;
  return `${counted(versionCount, 'version')} ${name === 'run' ? 'added' : 'checked'}, ${bytes(sizeBytes)}`;
}

function Result({ task }: { task: BackupTask | undefined }) {
  if (task === undefined) return <StateWord state="off">no result yet</StateWord>;
  if (task.error == null) return <StateWord state="ok">succeeded</StateWord>;
  return (
    <>
      <StateWord state="bad">failed</StateWord>
      <p className={`note name-long ${css.error}`}>{task.error}</p>
    </>
  );
}

function Setup() {
  return (
    <Panel title="Set up a backup">
      <div className={css.setup}>
        <p>
          The store can back up its objects, users, keys and settings on a schedule, and verify the result. The backup contains secrets, so
          only the nodes' configuration can enable it.
        </p>
        <p>Create a key, and keep a copy outside the store. Without it, nothing can be restored.</p>
        <Command>openssl rand -base64 32</Command>
        <p>Set these variables on every node, and restart the nodes. The target is a directory that all nodes share, or a bucket's URL.</p>
        <Command>{'CAIRN_BACKUP_TO=/mnt/backup\nCAIRN_BACKUP_KEY=<the key>'}</Command>
        <p className="note">
          Backups that you make with <code>cairn backup run</code> do not appear here.
        </p>
      </div>
    </Panel>
  );
}
