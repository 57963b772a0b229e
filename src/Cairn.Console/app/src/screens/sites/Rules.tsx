import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { sites, type Other } from '../../api/sites';
import { useMay } from '../../frame/session';
import { Failure, Loaded } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { TextArea, TextField } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { useSaving } from '../../parts/useSaving';
import { Destinations } from './Destinations';
import css from './Sites.module.css';

const Example = '{"mode": "quorum", "destinations": ["europe"], "filter": {"prefix": "data/"}, "bytesPerSecond": 10485760}';

export function Rules({ mode, others }: { mode: string; others: Other[] }) {
  const mayChange = useMay()('admin:SiteReplicationOperation');
  const [bucket, setBucket] = useState('');
  const [draft, setDraft] = useState<string | null>(null);
  const { isBusy, error, save } = useSaving();
  const rules = useQuery({ queryKey: ['sites', 'rules', bucket], queryFn: ({ signal }) => sites.rules(bucket, signal), retry: false });
  const choose = (name: string) => {
    if (name === bucket) return;
    setBucket(name);
    setDraft(null);
  };
  const store = async (text: string) => {
    await sites.setRules(bucket, text);
    await rules.refetch();
    setDraft(null);
  };

  return (
    <Panel title="Replication rules" note={`Without a rule, all objects replicate to all sites in ${mode} mode.`}>
      <div className={css.stack}>
        {others.length > 0 && <Destinations others={others} />}
        <TextField
          label="Bucket name"
          placeholder="all buckets"
          onBlur={e => choose(e.target.value.trim())}
          onKeyDown={e => e.key === 'Enter' && choose(e.currentTarget.value.trim())}
        />
        <Loaded query={rules} rows={1}>
          {stored => (
            <TextArea
              label={bucket === '' ? 'Rules for all buckets' : `Rules for ${bucket}`}
              hint={`Example: ${Example}`}
              rows={4}
              readOnly={!mayChange}
              value={draft ?? JSON.stringify(stored, null, 2)}
              onChange={e => setDraft(e.target.value)}
            />
          )}
        </Loaded>
        {error !== null && <Failure error={error} />}
        {draft !== null && (
          <div className={css.line}>
            <Button isBusy={isBusy} onClick={() => void save(() => store(draft), 'The rules were saved and apply to all sites.')}>
              Save rules
            </Button>
            <Button kind="quiet" onClick={() => setDraft(null)}>
              Discard
            </Button>
          </div>
        )}
      </div>
    </Panel>
  );
}
