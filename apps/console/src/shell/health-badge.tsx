import { ClusterHealth_Status as Status } from '@milena/proto/admin/cluster';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useClusterHealth } from '../cluster/use-cluster-health';
import { Badge } from '../ui/notices';

const BADGES = {
  [Status.UNSPECIFIED]: <Badge>Health unknown</Badge>,
  [Status.HEALTHY]: <Badge tone="success">Cluster healthy</Badge>,
  [Status.DEGRADED]: <Badge tone="warning">Cluster degraded</Badge>,
  [Status.UNAVAILABLE]: <Badge tone="danger">Cluster unavailable</Badge>,
};

/** The status of the cluster on every page, as a link to the health report. */
export function HealthBadge(): ReactNode {
  return (
    <Link href="/" className="health-badge">
      {BADGES[useClusterHealth().status]}
    </Link>
  );
}
