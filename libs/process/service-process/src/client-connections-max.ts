import type { NodeConfig } from '@milena/config';
import { openFilesLimit } from '@milena/platform-node';

/** Share of what a process may open that is for clients: its logs take more, peers and all else the rest. */
const CLIENTS_SHARE = 1 / 4;

/** Connections that each listener for clients may have, whatever it is configured to: sockets need descriptors as logs do. */
export function clientConnectionsMax({ listeners, roles }: Pick<NodeConfig, 'listeners' | 'roles'>): number {
  // An inter-broker listener next to other listeners has few clients, and counts as part of the share of the peers.
  const count = (roles.broker ? Math.max(1, listeners.clients.length - 1) : 0) + (roles.zookeeper ? 1 : 0);
  return Math.floor((openFilesLimit() * CLIENTS_SHARE) / Math.max(1, count));
}
