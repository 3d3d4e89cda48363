import { TransportProvider } from '@connectrpc/connect-query';
import { QueryClientProvider } from '@tanstack/react-query';
import { lazy, Suspense } from 'react';
import { createRoot } from 'react-dom/client';
import { Router } from 'wouter';
import './ui/base.css';
import './ui/components.css';
import { BUNDLED_DOCS_URL } from './help/manual-pages';
import { OutageProvider } from './shell/outage-provider';
import { createQueryClient } from './shell/query-client';
import { createTransport } from './shell/transport';
import { SessionGate } from './session/session-gate';
import { Shell } from './shell/shell';
import { applyStoredTheme } from './shell/theme-switch';

const ManualPage = lazy(async () => ({ default: (await import('./help/manual-page')).ManualPage }));

const base = new URL(document.baseURI);
const root = document.getElementById('root');
if (root === null) throw new Error('index.html has no root element');

applyStoredTheme();
const { transport, connection } = createTransport(base.href);
createRoot(root).render(
  <TransportProvider transport={transport}>
    <QueryClientProvider client={createQueryClient(connection)}>
      <Router base={base.pathname.slice(0, -1)}>
        {location.pathname.startsWith(base.pathname + BUNDLED_DOCS_URL) ? (
          <Suspense>
            <ManualPage />
          </Suspense>
        ) : (
          <SessionGate>
            <OutageProvider connection={connection}>
              <Shell />
            </OutageProvider>
          </SessionGate>
        )}
      </Router>
    </QueryClientProvider>
  </TransportProvider>,
);
