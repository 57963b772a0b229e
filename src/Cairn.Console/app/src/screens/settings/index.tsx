import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useRef } from 'react';
import { changeSetting, readSettings, type Settings as Report } from '../../api/diagnostics';
import { counted, names } from '../../format';
import { useKeys } from '../../frame/keys';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { IconSearch } from '../../icons';
import { Command, Empty, Failure, Loaded } from '../../parts/Answers';
import { Segments, Select, TextField } from '../../parts/Field';
import { Missing } from '../../parts/Missing';
import { Panel } from '../../parts/Panel';
import { Note, StateWord, Tag } from '../../parts/State';
import { useSaving } from '../../parts/useSaving';
import { useValues } from '../../routes';
import { grouped, rowsOf, type Row } from './groups';
import css from './Settings.module.css';

/** What the nodes were started with, and where each value comes from. */
export default function Settings() {
  const query = useQuery({ queryKey: ['settings'], queryFn: ({ signal }) => readSettings(signal) });
  return (
    <Page crumbs={[{ text: 'Settings' }]}>
      <div className={css.page}>
        <Loaded query={query} rows={8}>
          {report => <All report={report} />}
        </Loaded>
      </div>
    </Page>
  );
}

function All({ report }: { report: Report }) {
  const [values, change] = useValues();
  const field = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => field.current?.focus() });
  const text = values.get('text') ?? '';
  const isAll = values.has('all') || text !== '';
  const rows = rowsOf(report.nodes);
  const given = rows.filter(r => r.isSet);
  const shown = rows.filter(r => isAll || r.isSet || report.changeable?.[r.name]).filter(r =>
    [r.name, r.description, ...r.values.flatMap(v => [v.setting.value, v.setting.source])].join(' ').toLowerCase().includes(text.toLowerCase()),
  );
  return (
    <>
      <header>
        <h1>{counted(given.length, 'setting is', 'settings are')} configured; the rest use defaults</h1>
        <p className="second">
          You can change the log level here. For any other setting, edit its flag or environment variable and restart the node.
        </p>
      </header>
      <Missing nodes={report.missing} asOf={report.asOf} />
      {report.conflicts.length > 0 && (
        <Note state="warn">
          <strong>The nodes have different values for {names(report.conflicts)}.</strong> Use the same value on all nodes.
        </Note>
      )}
      {[...new Set(report.nodes.flatMap(n => n.ignored))].map(sentence => (
        <Note key={sentence} state="warn">
          <strong>On {names(report.nodes.filter(n => n.ignored.includes(sentence)).map(n => n.node))}:</strong> {sentence}
        </Note>
      ))}
      <div className={css.tools}>
        <TextField
          ref={field}
          label="Find a setting"
          placeholder="Find a setting"
          isBare
          icon={<IconSearch size={16} />}
          value={text}
          onChange={e => change({ text: e.target.value || null }, { replace: true })}
        />
        <Segments
          label="Settings to show"
          value={isAll ? 'all' : 'given'}
          options={[
            { value: 'given', text: 'Configured' },
            { value: 'all', text: `All ${rows.length}` },
          ]}
          onChange={which => change({ all: which === 'all' ? '1' : null, text: null })}
        />
      </div>
      {shown.length === 0 && <Empty title={`No setting has “${text}” in its name, value or description.`} />}
      {grouped(shown).map(group => (
        <Panel key={group.title} title={group.title} isFlush>
          <dl>
            {group.rows.map(row => (
              <Line key={row.name} row={row} report={report} />
            ))}
          </dl>
        </Panel>
      ))}
      <Command>cairn admin settings --all</Command>
    </>
  );
}

function Line({ row, report }: { row: Row; report: Report }) {
  const may = useMay();
  const choices = report.changeable?.[row.name];
  return (
    <div className={css.row}>
      <dt>
        <b className="mono">{row.name}</b>
        <p className="note">{row.description}</p>
      </dt>
      <dd>
        {report.conflicts.includes(row.name) && <StateWord state="warn">Should be the same on all nodes</StateWord>}
        {row.values.map(({ setting: s, nodes }) => (
          <div key={nodes[0]} className={css.value}>
            <div>
              {s.value === undefined ? (
                <span className="second">{s.origin === 'default' ? 'Not set' : 'Secret, not shown'}</span>
              ) : (
                <span className="mono name-long">{s.value}</span>
              )}
              <p className="note">
                {s.source !== s.name && s.source !== s.origin && s.source} {nodes.length < report.nodes.length && `on ${names(nodes)}`}
              </p>
            </div>
            <Tag state={s.origin === 'default' ? 'off' : 'accent'}>{s.origin}</Tag>
          </div>
        ))}
        {choices && may('admin:ConfigUpdate') && <Change row={row} choices={choices} />}
      </dd>
    </div>
  );
}

function Change({ row, choices }: { row: Row; choices: string[] }) {
  const client = useQueryClient();
  const { isBusy, error, save } = useSaving();
  const send = async (value: string | null) => {
    const { missing } = await changeSetting(row.name, value);
    await client.invalidateQueries({ queryKey: ['settings'] });
    if (missing.length > 0) throw new Error(`${names(missing)} did not apply the change. The other nodes did.`);
  };

  const first = row.values[0]!.setting;
  const chosen = row.values.every(v => v.setting.origin === 'changed' && v.setting.value === first.value) ? first.value : '';
  const isMixed = chosen === '' && row.values.some(v => v.setting.origin === 'changed');
  return (
    <>
      <Select
        label="Override on all nodes until they restart"
        value={isMixed ? 'mixed' : chosen}
        disabled={isBusy}
        onChange={e => void save(() => send(e.target.value || null), `${row.name} was updated.`)}
        options={[
          ...(isMixed ? [{ value: 'mixed', text: 'differs between nodes' }] : []),
          { value: '', text: 'no override' },
          ...choices.map(value => ({ value, text: value })),
        ]}
      />
      {error !== null && <Failure error={error} />}
    </>
  );
}
