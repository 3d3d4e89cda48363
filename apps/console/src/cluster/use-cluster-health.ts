import type { ConnectError } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import {
  ClusterHealth_Status as Status,
  ClusterService,
  type GetClusterHealthResponse,
} from '@milena/proto/admin/cluster';
import type { UseQueryResult } from '@tanstack/react-query';
import { useOutage } from '../api/use-outage';
import { useIsStale } from '../ui/query-view';
import { useRespondingControllers } from './use-responding-controllers';

/** The findings that a gateway also reports if the cluster works and only the gateway is cut off. */
const WITHOUT_CONTROLLER = ['NO_ACTIVE_CONTROLLER', 'GATEWAY_NOT_CAUGHT_UP'];

/** The health report, and the status of the cluster now. That is UNSPECIFIED if the report does not prove a status. */
export function useClusterHealth(): {
  readonly query: UseQueryResult<GetClusterHealthResponse, ConnectError>;
  readonly status: Status;
} {
  const query = useQuery(ClusterService.method.getClusterHealth, {});
  const { status = Status.UNSPECIFIED, findings = [] } = query.data?.health ?? {};
  const outage = useOutage();
  const isStale = useIsStale(query) || outage?.unreachable === 'gateway';
  const lacksController = findings.some(({ code }) => WITHOUT_CONTROLLER.includes(code));
  const responding = useRespondingControllers(lacksController) ?? [];
  const isUnknown = isStale || (lacksController ? responding.length === 0 : outage !== undefined);
  return { query, status: isUnknown ? Status.UNSPECIFIED : status };
}
