import { useQuery } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { MetricHistory } from '../../api/types';
import { names, time } from '../../format';
import { Segments } from '../../parts/Field';
import { useValues } from '../../routes';
import { beginWithFirstValue } from './recorded';

const Hour = 3600;
const ranges = Object.entries({ '1 h': 1, '24 h': 24, '7 d': 7 * 24, '30 d': 30 * 24 }).map(([text, hours]) => ({
  text,
  value: String(-hours * Hour),
}));

/** The metrics for the time and the node that the address names. */
export function useHistory() {
  const [values] = useValues();
  const question = { from: values.get('from') ?? String(-Hour), to: values.get('to'), node: values.get('node') };
  return useQuery({
    queryKey: ['metrics', question],
    queryFn: ({ signal }) => admin.metrics(question, signal),
    select: question.to === null ? beginWithFirstValue : history => history,
    refetchInterval: question.to === null && 10_000,
    placeholderData: old => old,
  });
}

export function Ranges() {
  const [values, set] = useValues();
  return <Segments label="Time range" value={values.get('from') ?? String(-Hour)} options={ranges} onChange={from => set({ from, to: null })} />;
}

export function Missing({ history }: { history: MetricHistory }) {
  return (
    history.missing.length > 0 && (
      <p className="note">
        No data from {names(history.missing)} as of {time(history.asOf)}.
      </p>
    )
  );
}
