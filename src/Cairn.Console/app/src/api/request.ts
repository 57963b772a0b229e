/** An answer that is not a success, with what the server said. Status 0: there was no answer. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    readonly requestId: string | null = null,
    /** Seconds until another try makes sense, where the server says so. */
    readonly retryAfter: number | null = null,
  ) {
    super(message);
  }

  /** The connection failed, not the request. */
  get isOffline(): boolean {
    return this.status === 0;
  }
}

export type ReadError = (response: Response) => Promise<ApiError>;
export type Transport = (url: string, init: RequestInit) => Promise<Response>;

/** Called with every answer, and when there was none. */
let answered: (isThere: boolean) => void = () => {};
export function watchConnection(then: (isThere: boolean) => void): void {
  answered = then;
}

/** Called when the server no longer knows the session. */
let sessionEnded: () => void = () => {};
export function whenSessionEnds(then: () => void): void {
  sessionEnded = then;
}

/**
 * Sends a request by the session of the page. It carries the header that only this page can send.
 * An answer that is not a success becomes an {@link ApiError}.
 */
export async function send(
  method: string,
  url: string,
  init: RequestInit,
  readError: ReadError,
  transport: Transport = fetch,
): Promise<Response> {
  const headers = new Headers(init.headers);
  const isReading = method === 'GET' || method === 'HEAD';
  headers.set('X-Cairn-Console', '1');
  let response: Response;
  try {
    // With no-store the browser adds a Cache-Control header, which a PUT would store with the object.
    response = await transport(url, { ...init, method, headers, credentials: 'same-origin', cache: isReading ? 'no-store' : 'default' });
  } catch (e) {
    if (e instanceof DOMException && e.name === 'AbortError') throw e;
    answered(false);
    throw new ApiError(0, 'NoAnswer', 'The server is not responding. Check your network and that the node is running.');
  }

  answered(true);
  if (response.ok) return response;
  const error = await readError(response);
  if (response.status === 401) sessionEnded();
  throw error;
}

export function retryAfter(response: Response): number | null {
  const seconds = Number(response.headers.get('Retry-After') ?? NaN);
  return Number.isFinite(seconds) ? seconds : null;
}

/** A query string of what is defined; an empty value stays as a bare name, as S3 has it (`?versions`). */
export function query(values: Record<string, string | number | boolean | null | undefined>): string {
  const parts = Object.entries(values)
    .filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) =>
      value === '' ? encodeURIComponent(name) : `${encodeURIComponent(name)}=${encodeURIComponent(String(value))}`,
    );
  return parts.length === 0 ? '' : `?${parts.join('&')}`;
}
