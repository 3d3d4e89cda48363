import { confirmUnformattedRpc, raftFetchRpc, type UnformattedController } from '@milena/cluster-protocol';
import { failure, success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { serverRole, SERVICE_CALLERS } from '@milena/security';

/**
 * Registers the RPCs of a controller that waits to be formatted. All unary RPCs but ConfirmUnformatted fail as they do
 * on a controller that is starting, so that callers try another controller. They would take UNIMPLEMENTED as final.
 */
export function serveUnformatted(host: ServiceHost, self: UnformattedController): void {
  const message = `controller ${self.nodeId} is not formatted yet`;
  for (const method of SERVICE_CALLERS.keys()) {
    if (serverRole(method, 'kraft') !== 'controller' || method === raftFetchRpc.method) continue;
    const code = method.startsWith('/milena.raft.') ? 'BROKER_NOT_AVAILABLE' : 'NOT_CONTROLLER';
    const isConfirmation = method === confirmUnformattedRpc.method;
    const response = () =>
      isConfirmation ? success(confirmUnformattedRpc.encodeResponse(self)) : failure(code, message);
    host.unary(method, () => Promise.resolve(response()));
  }
}
