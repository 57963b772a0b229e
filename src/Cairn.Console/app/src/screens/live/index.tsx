import { Empty } from '../../parts/Answers';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { usePath } from '../../routes';
import { Audit } from './Audit';
import { Log } from './Log';
import { Requests } from './Requests';

const parts = [
  { text: 'Requests', to: '/live', needs: 'admin:ServerTrace', View: Requests },
  { text: 'Log', to: '/live/log', needs: 'admin:ConsoleLog', View: Log },
  { text: 'Audit log', to: '/live/audit', needs: 'admin:ServerTrace', View: Audit },
];

/** Requests as they pass, the log, and the audit records of all nodes. */
export default function Live() {
  const may = useMay();
  const path = usePath();
  const tabs = parts.filter(p => may(p.needs));
  const part = parts.slice(1).find(p => p.to === path) ?? tabs[0]!;
  return (
    <Page crumbs={[{ text: 'Live' }]} tabs={tabs} isFull>
      <h1 className="heard">{part.text}</h1>
      {may(part.needs) ? (
        <part.View />
      ) : (
        <Empty title="You do not have permission to view this page.">
          It requires the permission <code>{part.needs}</code>.
        </Empty>
      )}
    </Page>
  );
}
