import { Base, readError } from './admin';
import type { TablesFailure, TablesRequests as Requests, TablesResponses as Responses } from './generated';
import { ApiError, retryAfter, send } from './request';

/** The name includes the namespace, unless that is the default one. Only `describe` returns the snapshots. */
export type Table = Responses['GetTable']['table_info'];
export type ResultPage = Extract<Responses['QueryData'], { result_json: string }>;
export type Column = ResultPage['columns'][number];
/** An upper bound on what a statement reads. */
export type Estimate = Extract<Responses['QueryData'], { dry_run: boolean }>;

export class TableError extends ApiError {
  constructor(
    response: Response,
    message: string,
    /** The position of the error in the statement. */
    readonly position: number | undefined,
  ) {
    super(response.status, 'TableError', message, response.headers.get('x-amz-request-id'), retryAfter(response));
  }
}

/** Authorization errors have the format of the admin API, and all other errors that of the tables API. */
async function readEither(response: Response): Promise<ApiError> {
  const said = (await response.clone().json().catch(() => null)) as Partial<TablesFailure> | null;
  return said?.error === undefined ? readError(response) : new TableError(response, said.error, said.position);
}

function call(path: string, body: Requests['QueryData'] | null, signal: AbortSignal): Promise<Response> {
  const init = body === null ? { signal } : { signal, body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } };
  return send(body === null ? 'GET' : 'POST', `${Base}tables/${path}`, init, readEither);
}

const json = async <R>(path: string, body: Requests['QueryData'] | null, signal: AbortSignal) =>
  (await (await call(path, body, signal)).json()) as R;

const PageRows = 500;

/** The API of tables. Aborting a request stops its statement. */
export const tables = {
  list: async (signal: AbortSignal) => (await json<Responses['ListTables']>('tables', null, signal)).tables,
  describe: async (name: string, signal: AbortSignal) =>
    (await json<Responses['GetTable']>(`tables/${encodeURIComponent(name)}`, null, signal)).table_info,
  nodes: async (signal: AbortSignal) => (await json<Responses['GetStatus']>('status', null, signal)).nodes,
  estimate: (sql: string, signal: AbortSignal) => json<Estimate>('query', { sql, dry_run: true }, signal),
  page: (from: { sql: string } | { cursor: string }, signal: AbortSignal) =>
    json<ResultPage>('query', { ...from, limit: PageRows }, signal),
  file: async (sql: string, format: 'csv' | 'parquet', signal: AbortSignal) => (await call('query', { sql, format }, signal)).blob(),
};
