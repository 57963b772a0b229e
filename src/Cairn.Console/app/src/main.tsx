import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import './style/tokens.css';
import './style/base.css';
import { ApiError, whenSessionEnds } from './api/request';
import { App } from './App';
import { beginScheme } from './frame/scheme';
import { forgetSession } from './frame/session';
import { comeBack } from './screens/sign-in/openid';

beginScheme();
const client = new QueryClient({
  defaultOptions: {
    queries: {
      // What the server refused is not asked again by itself. A lost connection is, at 1, 2, 4, up to 30 s, until it is back.
      retry: (tries, error) => error instanceof ApiError && (error.isOffline || (error.status === 503 && tries < 5)),
      retryDelay: tries => Math.min(30_000, 1000 * 2 ** tries),
      networkMode: 'always',
    },
    mutations: { networkMode: 'always' },
  },
});
whenSessionEnds(() => forgetSession(client));

void comeBack().then(() =>
  createRoot(document.getElementById('root')!).render(
    <StrictMode>
      <QueryClientProvider client={client}>
        <App />
      </QueryClientProvider>
    </StrictMode>,
  ),
);
