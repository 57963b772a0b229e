import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import { s3 } from '../../api/s3';
import { bytes, count } from '../../format';
import { useMay } from '../../frame/session';
import { IconPlus, IconTrash } from '../../icons';
import { Failure, Loading } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { CellName } from '../../parts/CellName';
import { Switch } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { Table } from '../../parts/Table';
import { useVersioning } from '../buckets/bucket';
import { AsText } from './AsText';
import { forecast } from './forecast';
import { NewRule } from './NewRule';
import { RulesInTime } from './RulesInTime';
import { changeRule, withRule, type Rule } from './rules';
import { useRules } from './useRules';
import { useSaving } from '../../parts/useSaving';
import css from './Settings.module.css';

export function Lifecycle({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const may = useMay();
  const rules = useRules(bucket);
  const versioning = useVersioning(bucket);
  const { isBusy, error, save } = useSaving();
  const [isNew, begin] = useState(false);
  const tonight = useQuery({
    queryKey: ['bucket', bucket, 'lifecycle', 'tonight', rules.data?.document],
    enabled: may('admin:DataUsageInfo') && (rules.data?.rules.some(r => r.isOn) ?? false),
    queryFn: ({ signal }) => forecast(from => admin.tryLifecycle(bucket, from), signal),
  });
  if (rules.isPending) return <Loading rows={2} />;
  if (rules.isError) return <Failure error={rules.error} retry={() => void rules.refetch()} />;

  const put = async (document: string | null) => {
    if (document === null) await s3('DELETE', bucket, '', { lifecycle: '' });
    else await s3('PUT', bucket, '', { lifecycle: '' }, { body: document });
    await client.invalidateQueries({ queryKey: ['bucket', bucket, 'lifecycle'] });
  };
  const { document } = rules.data;
  const change = (rule: Rule, to: 'on' | 'off' | 'remove', said: string) =>
    void save(
      () => put(changeRule(document!, rule.id, to)),
      said,
      () => put(document),
    );

  return (
    <>
      {rules.data.rules.length > 0 && (
        <>
          <Panel>
            <RulesInTime rules={rules.data.rules} hasVersions={versioning.data === 'Enabled'} />
          </Panel>
          <Panel isFlush>
            <Table
              label="Lifecycle rules"
              rows={rules.data.rules}
              rowKey={r => r.id}
              columns={[
                { name: 'Rule', cell: r => <CellName isMain>{r.id}</CellName> },
                { name: 'Applies to', cell: r => <CellName>{r.appliesTo}</CellName> },
                { name: 'Action', cell: r => <CellName>{r.does}</CellName> },
                {
                  name: 'Next run deletes',
                  isNumber: true,
                  cell: r => {
                    const sum = tonight.data?.rules.get(r.id);
                    if (!r.isOn || tonight.data === undefined) return '';
                    return sum === undefined ? (
                      'nothing'
                    ) : (
                      <>
                        {tonight.data.isAll ? '' : 'over '}
                        {count(sum.count)} <span className="note">{bytes(sum.bytes)}</span>
                      </>
                    );
                  },
                },
                {
                  name: <span className="heard">Enabled</span>,
                  cell: r => (
                    <Switch
                      aria-label={`Rule ${r.id}`}
                      checked={r.isOn}
                      disabled={isBusy}
                      onChange={e => change(r, e.target.checked ? 'on' : 'off', `${r.id} is ${e.target.checked ? 'enabled' : 'disabled'}.`)}
                    />
                  ),
                },
                {
                  name: <span className="heard">Delete</span>,
                  cell: r => (
                    <IconButton
                      label={`Delete ${r.id}`}
                      disabled={isBusy}
                      onClick={() => change(r, 'remove', `${r.id} was deleted.`)}>
                      <IconTrash size={18} />
                    </IconButton>
                  ),
                },
              ]}
            />
          </Panel>
        </>
      )}
      {tonight.isError && (
        <Failure title="Could not preview the next run." error={tonight.error} retry={() => void tonight.refetch()} />
      )}
      {error !== null && <Failure error={error} />}
      {rules.data.rules.length === 0 && !isNew && <p>This bucket has no lifecycle rules.</p>}
      {isNew ? (
        <NewRule
          bucket={bucket}
          document={document}
          taken={rules.data.rules.map(r => r.id)}
          hasVersions={versioning.data === 'Enabled'}
          onClose={() => begin(false)}
          onAdd={rule => put(withRule(document, rule))}
        />
      ) : (
        <div className={css.line}>
          <Button icon={<IconPlus size={18} />} onClick={() => begin(true)}>
            Create rule
          </Button>
          {document !== null && <AsText bucket={bucket} document={document} />}
        </div>
      )}
    </>
  );
}
