import { query } from '../../api/request';
import { navigate } from '../../routes';

// The request to run stays in memory and not in the URL, so that a link from someone else never runs a statement.
let requested: string | null = null;

/** Opens the page Tables with a statement, and runs it there. */
export function launch(sql: string): void {
  requested = sql;
  navigate(`/tables${query({ query: sql, view: 'rows' })}`);
}

/** Returns the statement of the last {@link launch}, once. */
export function takeLaunched(): string | null {
  const sql = requested;
  requested = null;
  return sql;
}
