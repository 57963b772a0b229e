import { Base, readError } from './admin';
import type { TablesFailure, TablesRequests as Requests, TablesResponses as Responses } from './generated';
import { withProgress } from './progress';
import { ApiError, query, retryAfter, send } from './request';

/** The name includes the namespace, unless that is the default one. Only `describe` returns the snapshots. */
export type Table = Responses['GetTable']['table_info'];
export type Source = Responses['ListSources']['sources'][number];
export type SourceRequest = Requests['PutSource'];
export type SourceOutcome = Responses['PutSource'];
export type SourcePreview = NonNullable<SourceOutcome['preview']>;
export type ResultPage = Extract<Responses['QueryData'], { result_json: string }>;
export type Column = ResultPage['columns'][number];
/** An upper bound on what a statement reads. */
export type Estimate = Extract<Responses['QueryData'], { dry_run: boolean }>;
/** The columns and first rows that a file would give a new table. */
export type Preview = Responses['LoadFile2'];
/** The query parameters of a load. The server detects whatever they omit. */
export type ImportOptions = Record<string, string | undefined>;

export interface Transfer {
  signal: AbortSignal;
  onProgress: (share: number) => void;
}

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

function upload<R>(route: string) {
  return async (table: string, file: File, options: ImportOptions, { signal, onProgress }: Transfer) => {
    // The browser refuses to send a file that has changed, and would report that as a network failure.
    await file.slice(0, 1).arrayBuffer().catch(() => {
      throw new Error('The file was changed or removed after you chose it. Cancel, and choose it again.');
    });
    const url = `${Base}tables/tables/${encodeURIComponent(table)}/${route}${query(options)}`;
    const init = { signal, body: file, headers: { 'Content-Type': 'application/octet-stream' } };
    return (await (await send('POST', url, init, readEither, withProgress(onProgress))).json()) as R;
  };
}

const PageRows = 500;

/** The API of tables. Aborting a request stops its statement. */
export const tables = {
  list: async (signal: AbortSignal) => (await json<Responses['ListTables']>('tables', null, signal)).tables,
  describe: async (name: string, signal: AbortSignal) =>
    (await json<Responses['GetTable']>(`tables/${encodeURIComponent(name)}`, null, signal)).table_info,
  nodes: async (signal: AbortSignal) => (await json<Responses['GetStatus']>('status', null, signal)).nodes,
  sources: async (signal: AbortSignal) => (await json<Responses['ListSources']>('sources', null, signal)).sources,
  putSource: async (name: string, body: SourceRequest) => {
    const init = { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } };
    return (await (await send('PUT', `${Base}tables/sources/${encodeURIComponent(name)}`, init, readEither)).json()) as SourceOutcome;
  },
  estimate: (sql: string, signal: AbortSignal) => json<Estimate>('query', { sql, dry_run: true }, signal),
  page: (from: { sql: string; limit?: number } | { cursor: string }, signal: AbortSignal) =>
    json<ResultPage>('query', { limit: PageRows, ...from }, signal),
  file: (sql: string, format: 'csv' | 'jsonl' | 'parquet', signal: AbortSignal) => call('query', { sql, format }, signal),
  preview: upload<Preview>('preview'),
  load: upload<Responses['LoadFile']>('load'),
};
