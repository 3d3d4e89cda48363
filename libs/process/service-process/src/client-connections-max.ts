import type { NodeConfig } from '@milena/config';
import { openFilesLimit } from '@milena/platform-node';

/**
 * Fraction of the open files limit that client connections may use. The rest is for logs, peers and everything else.
 */
const CLIENTS_SHARE = 1 / 4;

/**
 * Upper limit on the connections of each client listener, even if `max.connections` is higher, so that sockets leave
 * file descriptors for the logs.
 */
export function clientConnectionsMax({ listeners, roles }: Pick<NodeConfig, 'listeners' | 'roles'>): number {
  // If there are other listeners, the inter-broker listener has few clients and is not counted.
  const count = (roles.broker ? Math.max(1, listeners.clients.length - 1) : 0) + (roles.zookeeper ? 1 : 0);
  return Math.floor((openFilesLimit() * CLIENTS_SHARE) / Math.max(1, count));
}
