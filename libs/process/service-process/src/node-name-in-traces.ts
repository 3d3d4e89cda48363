import type { NodeConfig } from '@milena/config';
import { NO_NODE, PROCESS_ROLES, SERVICES } from '@milena/model';

/**
 * Returns a node's default `service.name`: `controller-101`, or `node-1` if it has several roles. Jaeger labels and
 * colours each span by its service only, so each node is a service.
 *
 * A gateway or shim without `node.id` is `gateway` or `shim`. Its random id has ten digits, and would add a service to
 * Jaeger at each restart.
 */
export function nodeNameInTraces({ roles, nodeId, server }: NodeConfig): string {
  const [role, ...others] = PROCESS_ROLES.filter((each) => roles[each]);
  const kind = role !== undefined && others.length === 0 ? SERVICES[role].shortName : 'node';
  return server.number('node.id') === NO_NODE ? kind : `${kind}-${nodeId}`;
}
