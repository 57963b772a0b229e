import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { tables } from '../../api/tables';
import { Loaded } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Dialog } from '../../parts/Dialog';
import { StateWord } from '../../parts/State';
import { SourceDetails } from './SourceDetails';
import { isNotOffered, rejectedRowsOf, summarize } from './sources';
import css from './Tables.module.css';

/** Each listing contacts the brokers, so it is frequent only while the dialog is open. */
const OpenRefreshMs = 3000;
const ClosedRefreshMs = 30_000;

/** A button with the state of the sources, and a dialog with their details. Without sources, it shows nothing. */
export function KafkaSources({ onQuery }: { onQuery: (sql: string) => void }) {
  const [isOpen, open] = useState(false);
  const list = useQuery({
    queryKey: ['sources'],
    queryFn: ({ signal }) => tables.sources(signal),
    enabled: query => !isNotOffered(query.state.error),
    refetchInterval: query => query.state.data?.length !== 0 && (isOpen ? OpenRefreshMs : ClosedRefreshMs),
  });
  if (isNotOffered(list.error) || !(isOpen || list.isError || list.data?.length)) return null;

  const summary = summarize(list.isSuccess ? list.data : []);
  return (
    <>
      <Button className={css.sources!} onClick={() => open(true)}>
        Kafka sources <StateWord state={summary.mark}>{summary.text}</StateWord>
      </Button>
      {isOpen && (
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
            To add, pause, resume or remove a source, use <code>cairn sql source</code>.
          </p>
        </Dialog>
      )}
    </>
  );
}
