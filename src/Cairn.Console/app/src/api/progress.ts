import type { Transport } from './request';

/** Sends a body and reports the share of it that has left the browser, from 0 to 1. `fetch` cannot report that. */
export function withProgress(onProgress: (share: number) => void): Transport {
  return (url, { method = 'POST', headers, body, signal }) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const request = new XMLHttpRequest();
      request.open(method, url);
      new Headers(headers).forEach((value, name) => request.setRequestHeader(name, value));
      request.upload.onprogress = e => onProgress(e.loaded / Math.max(1, e.total));
      request.onload = () => resolve(new Response(request.responseText || null, { status: request.status, headers: headersOf(request) }));
      request.onerror = () => reject(new TypeError('The connection failed.'));
      request.onabort = () => reject(new DOMException('The request was canceled.', 'AbortError'));
      signal?.addEventListener('abort', () => request.abort());
      request.send(body as XMLHttpRequestBodyInit);
    });
}

function headersOf(request: XMLHttpRequest): [string, string][] {
  return [...request.getAllResponseHeaders().matchAll(/^([\w-]+): (.*)$/gm)].map(([, name, value]) => [name!, value!]);
}
