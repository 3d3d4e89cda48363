import { useEffect, type ReactNode } from 'react';
import { Link, useLocation } from 'wouter';
import { HelpLink } from '../help/help-link';
import { helpFor } from '../help/manual-pages';
import { Empty } from './notices';

interface PageProps {
  readonly title: string;
  /** The list that the page belongs to, shown above the title. */
  readonly parent?: { readonly label: string; readonly href: string };
  readonly description?: ReactNode;
  /** Buttons beside the title. */
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

/** The heading and the content of a view. It also sets the title of the browser tab. */
export function Page({ title, parent, description, actions, children }: PageProps): ReactNode {
  const [location] = useLocation();
  useEffect(() => {
    document.title = `${title} · Milena`;
    scrollTo(0, 0);
  }, [title]);
  return (
    <>
      <div className="page-heading">
        <div>
          {parent && <Link href={parent.href}>‹ {parent.label}</Link>}
          <h1>{title}</h1>
          {description && <p className="muted">{description}</p>}
        </div>
        <div className="row">
          {actions}
          <HelpLink page={helpFor(location)} label="Help" />
        </div>
      </div>
      {children}
    </>
  );
}

/** A titled box on a page. */
export function Card({ title, description, actions, children }: Omit<PageProps, 'parent'>): ReactNode {
  return (
    <section className="card stack">
      <div className="card-heading">
        <div>
          <h2>{title}</h2>
          {description && <p className="muted">{description}</p>}
        </div>
        <div className="row">{actions}</div>
      </div>
      {children}
    </section>
  );
}

/** Links to the views of one page, by label. The link to the current path is marked. */
export function Tabs({ links }: { readonly links: Readonly<Record<string, string>> }): ReactNode {
  const [location] = useLocation();
  return (
    <nav className="tabs" aria-label="Views">
      {Object.entries(links).map(([label, href]) => (
        <Link key={label} href={href} aria-current={href.split('?')[0] === location ? 'page' : undefined}>
          {label}
        </Link>
      ))}
    </nav>
  );
}

/** The page for a path that no route matches. */
export function NotFoundPage(): ReactNode {
  return (
    <Page title="Page not found">
      <Empty>The console has no page at this address.</Empty>
    </Page>
  );
}
