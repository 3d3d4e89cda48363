import { Suspense, useEffect, type ReactNode } from 'react';
import { Redirect, useLocation } from 'wouter';
import { useMay } from '../caller/caller';
import { Loading } from '../ui/notices';
import { NotFoundPage } from '../ui/page';
import { OutageBanner } from './outage-banner';
import { PageBoundary } from './page-boundary';
import { preloadPages, SECTIONS } from './sections';
import { Sidebar } from './sidebar';
import './shell.css';

/** The calls of the first page go first. */
const PRELOAD_AFTER_MS = 1_000;

/** The frame around every page: the navigation, and the page that the URL selects. */
export function Shell(): ReactNode {
  const [location] = useLocation();
  const mayDescribeCluster = useMay()('DESCRIBE', 'CLUSTER');
  const current = SECTIONS.find(({ path }) => location === path || location.startsWith(`${path}/`));
  const CurrentPage = current?.page ?? NotFoundPage;
  if (location === '/' && !mayDescribeCluster) return <Redirect to="/topics" replace />;
  return (
    <div className="shell">
      <button className="skip-link" onClick={() => document.querySelector('main')?.focus()}>
        Skip to content
      </button>
      <Sidebar
        sections={SECTIONS.filter((each) => mayDescribeCluster || !each.describesCluster)}
        currentPath={current?.path}
      />
      <main tabIndex={-1}>
        <OutageBanner />
        <PageBoundary key={current?.path}>
          <Suspense fallback={<Loading />}>
            <CurrentPage />
            <PagePreloader />
          </Suspense>
        </PageBoundary>
      </main>
    </div>
  );
}

/** Loads the other pages once the first one is shown, so that the navigation works while the gateway is unreachable. */
function PagePreloader(): ReactNode {
  useEffect(() => {
    const timer = setTimeout(preloadPages, PRELOAD_AFTER_MS);
    return () => clearTimeout(timer);
  }, []);
  return null;
}
