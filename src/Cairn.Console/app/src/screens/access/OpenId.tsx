import { Root } from '../../root';
import { useQuery } from '@tanstack/react-query';
import { readSettings, type Settings } from '../../api/diagnostics';
import { counted, names } from '../../format';
import { Command, Loaded } from '../../parts/Answers';
import { Missing } from '../../parts/Missing';
import { Facts, Panel } from '../../parts/Panel';
import { Note, StateWord } from '../../parts/State';
import css from './Access.module.css';

const Start = 'CAIRN_IDENTITY_OPENID_';

const Example = `${Start}CONFIG_URL=https://id.example.com/.well-known/openid-configuration
${Start}CLIENT_ID=cairn
${Start}CLIENT_SECRET_FILE=/run/secrets/openid`;

/** The identity providers that the nodes were started with, and where their users get their rights. */
export function OpenId() {
  const query = useQuery({ queryKey: ['settings'], queryFn: ({ signal }) => readSettings(signal) });
  return (
    <div className={css.providers}>
      <Loaded query={query}>{report => <Providers report={report} />}</Loaded>
    </div>
  );
}

function Providers({ report }: { report: Settings }) {
  const settings = report.nodes[0]?.settings ?? [];
  // The variables of a further provider end with its name.
  const endings = settings.flatMap(s => (s.value && s.name.match(`^${Start}CONFIG_URL(.*)`)?.slice(1)) || []);
  const conflicts = report.conflicts.filter(name => name.startsWith(Start));
  return (
    <>
      <header>
        <h1>{endings.length === 0 ? 'No identity provider is set up' : `${counted(endings.length, 'identity provider is', 'identity providers are')} set up`}</h1>
        <p className="second">
          An identity provider lets users sign in with their company account. Register{' '}
          <code>{location.origin + Root}/oauth_callback</code> with the provider as the redirect URI. Nodes read these settings
          at startup.
        </p>
      </header>
      <Missing nodes={report.missing} asOf={report.asOf} />
      {conflicts.length > 0 && (
        <Note state="warn">
          <strong>The nodes have different values for {names(conflicts)}.</strong> This page shows the values on{' '}
          {report.nodes[0]!.node}.
        </Note>
      )}
      {endings.length === 0 && <Command>{Example}</Command>}
      {endings.map(ending => {
        const of = (name: string) => settings.find(s => s.name === Start + name + ending)?.value;
        const isOff = /^(off|false)$/i.test(of('ENABLE') ?? '');
        return (
          <Panel
            key={ending}
            title={of('DISPLAY_NAME') ?? (ending.slice(1).toLowerCase() || 'openid')}
            note={isOff && <StateWord state="off">disabled</StateWord>}>
            <Facts
              items={[
                ['Configuration URL', <span className="mono name-long">{of('CONFIG_URL')}</span>],
                ['Client IDs', of('CLIENT_ID')],
                ['Additional scopes', of('SCOPES')],
                ['Policies', of('ROLE_POLICY') ? `${of('ROLE_POLICY')}, for all users` : `From the claim “${of('CLAIM_NAME') ?? 'policy'}”`],
                ['Groups', !of('ROLE_POLICY') && of('GROUPS_CLAIM') && `From the claim “${of('GROUPS_CLAIM')}”`],
              ]}
            />
          </Panel>
        );
      })}
    </>
  );
}
