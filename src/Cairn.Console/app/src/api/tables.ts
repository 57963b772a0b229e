import { Base, readError } from './admin';
import { ApiError, retryAfter, send } from './request';

export interface Column {
  name: string;
  type: string;
}

export interface Table {
  /** With its namespace and a dot before it, unless that is the default one. */
  name: string;
  columns: Column[];
  stats: { record_count: number; size_bytes: number };
  /** Only where one table was asked for. */
  snapshots?: { id: string; time: string; record_count: number }[];
}

export interface ResultPage {
  result_json: string;
  columns: Column[];
  /** Empty after the last page. */
  next_cursor: string;
  cached: boolean;
}

/** What a statement reads at most. */
export interface Estimate {
  files: number;
  size_bytes: number;
  rows: number;
}

export class TableError extends ApiError {
  constructor(
    response: Response,
    message: string,
    /** Where in the statement the mistake is. */
    readonly position: number | undefined,
  ) {
    super(response.status, 'TableError', message, response.headers.get('x-amz-request-id'), retryAfter(response));
  }
}

/** Who may ask is answered as by the admin API, all else as by the API of tables. */
async function readEither(response: Response): Promise<ApiError> {
  const said = (await response.clone().json().catch(() => null)) as { error?: string; position?: number } | null;
  return said?.error === undefined ? readError(response) : new TableError(response, said.error, said.position);
}

function call(path: string, body: object | null, signal: AbortSignal): Promise<Response> {
  const init = body === null ? { signal } : { signal, body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } };
  return send(body === null ? 'GET' : 'POST', `${Base}tables/${path}`, init, readEither);
}

const json = async <R>(path: string, body: object | null, signal: AbortSignal) => (await (await call(path, body, signal)).json()) as R;

const PageRows = 500;

/** The API of tables. Aborting a request stops its statement. */
export const tables = {
  list: async (signal: AbortSignal) => (await json<{ tables: Table[] }>('tables', null, signal)).tables,
  describe: async (name: string, signal: AbortSignal) =>
    (await json<{ table_info: Table }>(`tables/${encodeURIComponent(name)}`, null, signal)).table_info,
  nodes: async (signal: AbortSignal) => (await json<{ nodes: { address: string; status: string }[] }>('status', null, signal)).nodes,
  estimate: (sql: string, signal: AbortSignal) => json<Estimate>('query', { sql, dry_run: true }, signal),
  page: (from: { sql: string } | { cursor: string }, signal: AbortSignal) =>
    json<ResultPage>('query', { ...from, limit: PageRows }, signal),
  file: async (sql: string, format: 'csv' | 'parquet', signal: AbortSignal) => (await call('query', { sql, format }, signal)).blob(),
};
