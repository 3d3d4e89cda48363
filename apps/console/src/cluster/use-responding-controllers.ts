import { skipToken, useQuery } from '@connectrpc/connect-query';
import { NodeService } from '@milena/proto/admin/node';

/**
 * The ids of the controllers that the gateway reaches, which needs no quorum. Undefined until the first response since
 * `isEnabled` became true. A gateway that reaches none cannot tell whether they are down or it is cut off from them.
 */
export function useRespondingControllers(isEnabled: boolean): readonly number[] | undefined {
  const request = isEnabled ? { filter: 'roles:controller' } : skipToken;
  return useQuery(NodeService.method.listNodes, request, { gcTime: 0 }).data?.nodes.map(({ nodeId = 0 }) => nodeId);
}
