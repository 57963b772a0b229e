import { get, open, put } from './admin';
import { readEvents } from './events';
import type { AdminFailure, AdminResponses as Responses } from './generated';
import { ApiError } from './request';
import type { Narrow } from './types';

/** The fields of an audit record that the console shows. The OpenAPI document describes a record only as arbitrary JSON. */
interface AuditRecord {
  api: { parameters?: Record<string, unknown>; objects?: { objectName?: string }[] };
  decision?: { allowed: boolean; policy?: string; statement?: number };
}

export type Request = Narrow<Responses['GetTrace']['requests'][number], { record?: AuditRecord }>;
export type Span = NonNullable<Request['spans']>[number];
export type Trace = Narrow<Responses['GetTrace'], { requests: Request[] }>;
export type Audit = Narrow<Responses['GetAudit'], { requests: Request[] }>;
export type Log = Responses['GetLog'];
export type LogLine = Log['lines'][number];
export type Settings = Responses['GetSettings'];
export type Setting = Settings['nodes'][number]['settings'][number];
export type OfNodes = Pick<Log, 'missing' | 'asOf'>;

export const readAudit = (search: string, signal: AbortSignal) => get<Audit>(`audit${search}`, signal);
export const readSettings = (signal: AbortSignal) => get<Settings>('settings', signal);
/** Null: what each node was started with. */
export const changeSetting = (name: string, value: string | null) => put<Settings>(`settings/${name}`, { value });

/** Hands on the documents of a stream. It ends only by throwing: an {@link ApiError} says why. */
export async function follow<R>(path: string, signal: AbortSignal, take: (report: R) => void): Promise<never> {
  try {
    for await (const { name, data } of readEvents((await open(path, signal)).body!)) {
      if (name === 'end') {
        const { code, message, requestId } = JSON.parse(data) as AdminFailure;
        throw new ApiError(200, code, message, requestId);
      }

      take(JSON.parse(data) as R);
    }
  } catch (e) {
    if (e instanceof ApiError) throw e;
  }

  throw new ApiError(0, 'NoAnswer', 'The connection was lost.');
}
