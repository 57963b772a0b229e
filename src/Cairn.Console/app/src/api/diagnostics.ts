import { get, open, put } from './admin';
import { readEvents } from './events';
import { ApiError } from './request';

// The documents are those of Cairn.Client.Admin, which explains their fields.

export interface Span {
  step: string;
  startMs: number;
  durationMs: number;
  node?: string;
  drive?: number;
  driveId?: string;
  callMs?: number;
  isSubstitute?: boolean;
  isUnanswered?: boolean;
  fault?: string;
}

export interface Request {
  time: string;
  node: string;
  id: string;
  operation: string;
  bucket?: string;
  key?: string;
  status: number;
  error?: string;
  user?: string;
  accessKey?: string;
  client?: string;
  userAgent?: string;
  receivedBytes: number;
  sentBytes: number;
  durationMs: number;
  spans?: Span[];
  record?: {
    api: { parameters?: Record<string, unknown>; objects?: { objectName?: string }[] };
    decision?: { allowed: boolean; policy?: string; statement?: number };
  };
}

export interface LogLine {
  time: string;
  node: string;
  sequence: number;
  level: string;
  source: string;
  message: string;
}

export interface Setting {
  name: string;
  origin: string;
  description: string;
  value?: string;
  source?: string;
  isSecret: boolean;
}

export interface OfNodes {
  missing: string[];
  asOf: string;
}

export type Trace = OfNodes & { requests: Request[]; matched: number; seconds: number };
export type Log = OfNodes & { lines: LogLine[]; omitted: number };
export type Audit = OfNodes & { requests: Request[]; lost: number; unrecorded: string[]; next?: string };
export type Settings = OfNodes & {
  nodes: { node: string; settings: Setting[]; ignored: string[] }[];
  conflicts: string[];
  changeable?: Record<string, string[]>;
};

export const readAudit = (search: string, signal: AbortSignal) => get<Audit>(`audit${search}`, signal);
export const readSettings = (signal: AbortSignal) => get<Settings>('settings', signal);
/** Null: what each node was started with. */
export const changeSetting = (name: string, value: string | null) => put<Settings>(`settings/${name}`, { value });

/** Hands on the documents of a stream. It ends only by throwing: an {@link ApiError} says why. */
export async function follow<R>(path: string, signal: AbortSignal, take: (report: R) => void): Promise<never> {
  try {
    for await (const { name, data } of readEvents((await open(path, signal)).body!)) {
      if (name === 'end') {
        const { code, message, requestId } = JSON.parse(data) as { code: string; message: string; requestId: string };
        throw new ApiError(200, code, message, requestId);
      }

      take(JSON.parse(data) as R);
    }
  } catch (e) {
    if (e instanceof ApiError) throw e;
  }

  throw new ApiError(0, 'NoAnswer', 'The connection was lost.');
}
