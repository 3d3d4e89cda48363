import { confirmUnformattedRpc, raftFetchRpc, type UnformattedController } from '@milena/cluster-protocol';
import { failure, isClusterId, success } from '@milena/model';
import type { Clock, ServiceHost } from '@milena/platform';
import { serverRole, SERVICE_CALLERS } from '@milena/security';
import type { FoundingObjections } from './founding-objections';

export interface ServeUnformattedOptions {
  readonly self: Omit<UnformattedController, 'objection'>;
  readonly objections: FoundingObjections;
  readonly clock: Clock;
}

/**
 * Registers the RPCs of a controller that waits to be formatted. All unary RPCs but ConfirmUnformatted fail as they do
 * on a controller that is starting, so that callers try another controller. They would take UNIMPLEMENTED as final.
 */
export function serveUnformatted(host: ServiceHost, { self, objections, clock }: ServeUnformattedOptions): void {
  const sinceMs = clock.monotonicMs();
  host.unary(confirmUnformattedRpc.method, (bytes) => {
    const { brokerId } = confirmUnformattedRpc.decodeRequest(bytes);
    if (brokerId !== undefined) objections.brokerIsUnformatted(brokerId);
    const objection = objections.objection(clock.monotonicMs() - sinceMs);
    return Promise.resolve(success(confirmUnformattedRpc.encodeResponse({ ...self, objection })));
  });
  host.stream(raftFetchRpc.method, (stream) => ({
    onMessage(bytes) {
      const { replica, clusterId } = raftFetchRpc.decodeRequest(bytes);
      if (isClusterId(clusterId)) objections.fetchReceived(replica.id, clusterId);
      stream.cancel();
    },
    onClosed: () => stream.end(),
  }));
  const message = `controller ${self.nodeId} is not formatted yet`;
  for (const method of SERVICE_CALLERS.keys()) {
    if (serverRole(method, 'kraft') !== 'controller') continue;
    if (method === raftFetchRpc.method || method === confirmUnformattedRpc.method) continue;
    const code = method.startsWith('/milena.raft.') ? 'BROKER_NOT_AVAILABLE' : 'NOT_CONTROLLER';
    host.unary(method, () => Promise.resolve(failure(code, message)));
  }
}
