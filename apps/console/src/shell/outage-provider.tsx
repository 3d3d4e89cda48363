import { timestampMs } from '@bufbuild/protobuf/wkt';
import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { ClusterService } from '@milena/proto/admin/cluster';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import { useMemo, useSyncExternalStore, type ReactNode } from 'react';
import { isGatewayUnreachable } from '../api/describe-error';
import type { GatewayConnection } from '../api/gateway-connection';
import { OutageContext, type Outage } from '../api/use-outage';
import { useMay } from '../caller/caller';
import { useLastError } from '../ui/query-view';

interface OutageProviderProps {
  readonly connection: GatewayConnection;
  readonly children: ReactNode;
}

/** Watches whether the browser reaches the gateway and the gateway the active controller, for `useOutage`. */
export function OutageProvider({ connection, children }: OutageProviderProps): ReactNode {
  const gatewayLostMs = useSyncExternalStore(connection.subscribe, connection.unreachableSinceMs);
  // ListFeatures is a linearizable read that needs no ACL.
  const read = useQuery(ClusterService.method.listFeatures, {
    pageSize: 1,
    readConsistency: ReadConsistency.LINEARIZABLE,
  });
  const error = useLastError(read);
  const isQuorumLost = error?.code === Code.Unavailable && !isGatewayUnreachable(error);
  // If the console was opened during the outage, only the gateway's newest record tells the age of its metadata.
  const enabled = useMay()('DESCRIBE', 'CLUSTER') && isQuorumLost && read.dataUpdatedAt === 0;
  const recordTime = useQuery(ClusterService.method.getCluster, {}, { enabled }).data?.cluster?.metadataTime;
  const quorumLostMs = read.dataUpdatedAt || (recordTime && timestampMs(recordTime));
  const unreachable = gatewayLostMs !== undefined ? 'gateway' : isQuorumLost ? 'quorum' : undefined;
  const sinceMs = gatewayLostMs ?? quorumLostMs;
  const outage = useMemo((): Outage | undefined => unreachable && { unreachable, sinceMs }, [unreachable, sinceMs]);
  return <OutageContext value={outage}>{children}</OutageContext>;
}
