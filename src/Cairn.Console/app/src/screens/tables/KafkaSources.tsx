import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { tables } from '../../api/tables';
import { useMay } from '../../frame/session';
import { Loaded } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { StateWord } from '../../parts/State';
import { SourceDetails } from './SourceDetails';
import { SourceForm } from './SourceForm';
import { isNotOffered, rejectedRowsOf, summarize } from './sources';
import css from './Tables.module.css';

/** Each listing contacts the brokers, so it is frequent only while the dialog is open. */
const OpenRefreshMs = 3000;
const ClosedRefreshMs = 30_000;

/** A button with the state of the sources, and a dialog with their details. Without sources, it shows only to those who can add one. */
export function KafkaSources({ onQuery }: { onQuery: (sql: string) => void }) {
  const [isOpen, open] = useState(false);
  const [isAdding, setAdding] = useState(false);
  const mayAdd = useMay()('admin:SetBucketTarget');
  const client = useQueryClient();
  const list = useQuery({
    queryKey: ['sources'],
    queryFn: ({ signal }) => tables.sources(signal),
    enabled: query => !isNotOffered(query.state.error),
    refetchInterval: query => query.state.data?.length !== 0 && (isOpen ? OpenRefreshMs : ClosedRefreshMs),
  });
  if (isNotOffered(list.error) || !(isOpen || mayAdd || list.isError || list.data?.length)) return null;

  const summary = summarize(list.isSuccess ? list.data : []);
  return (
    <>
      <Button className={css.sources!} onClick={() => open(true)}>
        Kafka sources {(list.isError || Boolean(list.data?.length)) && <StateWord state={summary.mark}>{summary.text}</StateWord>}
      </Button>
      {isAdding && (
        <Dialog title="Add a Kafka source" isWide onClose={() => setAdding(false)}>
          <SourceForm
            taken={list.data?.map(source => source.name) ?? []}
            onDone={() => {
              setAdding(false);
              for (const name of ['sources', 'tables']) void client.invalidateQueries({ queryKey: [name] });
            }}
          />
        </Dialog>
      )}
      {isOpen && !isAdding && (
        <Dialog title="Kafka sources" isWide onClose={() => open(false)}>
          <Loaded query={list}>
            {sources =>
              sources.map(source => (
                <SourceDetails
                  key={source.name}
                  source={source}
                  onShowRejected={() => {
                    open(false);
                    onQuery(rejectedRowsOf(source));
                  }}
                />
              ))
            }
          </Loaded>
          <p className="note">
            A source writes the messages of a Kafka topic into a table. To change, pause, resume or remove one, use{' '}
            <code>cairn sql source</code>.
          </p>
          {mayAdd && (
            <Buttons>
              <Button onClick={() => setAdding(true)}>New source</Button>
            </Buttons>
          )}
        </Dialog>
      )}
    </>
  );
}
