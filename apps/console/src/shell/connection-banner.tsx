import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { ClusterService } from '@milena/proto/admin/cluster';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { ReactNode } from 'react';
import { ErrorNotice, Notice } from '../ui/notices';
import { useLastError } from '../ui/query-view';

/** Warns while the gateway or the controller quorum is unreachable. */
export function ConnectionBanner(): ReactNode {
  // ListFeatures is a linearizable read that needs no ACL.
  const request = { pageSize: 1, readConsistency: ReadConsistency.LINEARIZABLE };
  const error = useLastError(useQuery(ClusterService.method.listFeatures, request));
  if (error?.code !== Code.Unavailable || error.details.length === 0) return <ErrorNotice error={error} />;
  return (
    <Notice tone="danger" title="No controller quorum">
      The gateway cannot reach an active controller. The pages show the last metadata that the gateway received, and
      metadata changes fail until a majority of the controllers is back.
    </Notice>
  );
}
