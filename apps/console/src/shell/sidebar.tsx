import { useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import { useSendOnce } from '../api/use-send-once';
import { useCaller, useMay } from '../caller/caller';
import { signOut } from '../session/session-requests';
import { Button } from '../ui/button';
import { Badge, ErrorNotice } from '../ui/notices';
import { HealthBadge } from './health-badge';
import type { SECTIONS } from './sections';
import { ThemeSwitch } from './theme-switch';

interface SidebarProps {
  readonly sections: typeof SECTIONS;
  readonly currentPath: string | undefined;
}

/** The navigation, with the caller's name and the theme below it. In a narrow window, a button opens them. */
export function Sidebar({ sections, currentPath }: SidebarProps): ReactNode {
  const { principal, readOnly } = useCaller();
  const mayDescribeCluster = useMay()('DESCRIBE', 'CLUSTER');
  const signingOut = useSendOnce(signOut, () => undefined);
  const [isOpen, setOpen] = useState(false);
  return (
    <header className="sidebar">
      <Link href="/" className="brand">
        Milena
      </Link>
      {mayDescribeCluster && <HealthBadge />}
      <div className="menu-button">
        <Button aria-expanded={isOpen} onPress={() => setOpen(!isOpen)}>
          Menu
        </Button>
      </div>
      <div className={isOpen ? 'sidebar-menu open' : 'sidebar-menu'}>
        <nav aria-label="Main">
          {sections.map(({ path, label, icon }) => (
            <Link
              key={path}
              href={path}
              aria-current={path === currentPath ? 'page' : undefined}
              onClick={() => setOpen(false)}
            >
              <svg viewBox="0 0 24 24" aria-hidden="true">
                <path d={icon} />
              </svg>
              {label}
            </Link>
          ))}
        </nav>
        {readOnly && <Badge tone="warning">Read-only gateway</Badge>}
        {principal !== 'User:ANONYMOUS' && (
          <>
            <p className="principal">{principal}</p>
            <Button onPress={signingOut.send}>Sign out</Button>
            <ErrorNotice error={signingOut.error} />
          </>
        )}
        <ThemeSwitch />
      </div>
    </header>
  );
}
