import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Plugin } from 'vite';
import { cluster, capacity, layout, plan, session, trouble, verdict } from './answers.ts';
import { s3 } from './s3.ts';

/**
 * For `npm run dev` alone: answers the admin API and S3 from memory. With CAIRN_CONSOLE=http://127.0.0.1:PORT in the
 * environment a running node answers instead.
 */
export function mockServer(): Plugin {
  let isSignedIn = true;
  return {
    name: 'mock-server',
    apply: 'serve',
    config: () => {
      const target = process.env['CAIRN_CONSOLE'];
      // A node refuses changes that come from a page of another address, so it hears the address of this one.
      const node = { target, changeOrigin: false };
      return target === undefined ? {} : { server: { proxy: { '/cairn/': node, '/s3/': node } } };
    },
    configureServer(server) {
      if (process.env['CAIRN_CONSOLE'] !== undefined) return;
      server.middlewares.use((request, response, next) => {
        const url = new URL(request.url ?? '/', 'http://mock');
        if (url.pathname.startsWith('/s3/')) return void s3(request, response, url);
        if (!url.pathname.startsWith('/cairn/admin/v1/')) return next();
        const what = `${request.method} ${url.pathname.slice('/cairn/admin/v1/'.length)}`;
        if (what === 'POST session') isSignedIn = true;
        if (what === 'DELETE session') isSignedIn = false;
        if (what === 'GET session/store') return answer(response, 200, { name: 'granite' });
        if (!isSignedIn)
          return answer(response, 401, { code: 'NotSignedIn', message: 'Nobody is signed in.', requestId: 'mock' });
        const isTrouble = process.env['CAIRN_MOCK'] === 'trouble';
        const answers: Record<string, unknown> = {
          'GET session': session,
          'GET buckets': { isKept: true, buckets: [] },
          'GET events/targets': [],
          'POST session': session,
          'DELETE session': null,
          'GET verdict': isTrouble ? trouble.verdict : verdict,
          'GET cluster': isTrouble ? trouble.cluster : cluster,
          'GET metrics': { asOf: verdict.asOf, missing: [], stepSeconds: 10, times: [], series: { usedBytes: [] }, marks: [] },
          'GET capacity': capacity,
          'GET layout': layout,
          'POST layout/plan': plan,
          'GET users': [],
          'GET groups': [],
          'GET policies': [],
          'GET keys': [],
        };
        if (!(what in answers))
          return answer(response, 404, { code: 'NotImplemented', message: `The mock has no ${what}.`, requestId: 'mock' });
        answer(response, answers[what] === null ? 204 : 200, answers[what]);
      });
    },
  };
}

function answer(response: ServerResponse<IncomingMessage>, status: number, body: unknown): void {
  response.writeHead(status, { 'Content-Type': 'application/json' });
  response.end(body === null ? undefined : JSON.stringify(body));
}
