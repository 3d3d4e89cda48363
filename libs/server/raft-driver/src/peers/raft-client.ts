import { endpointText, NO_NODE, type Endpoint, type Uuid } from '@milena/model';
import type { Clock, Connector, Logger, Span, Timers } from '@milena/platform';
import type { OutgoingRequest, Voter } from '@milena/raft';
import { PeerConnection } from './peer-connection';
import type { RaftClientHandlers } from './raft-client-handlers';

/** A request of the state machine, with the client span of its unary call. */
export type TracedRequest = OutgoingRequest & { readonly span?: Span };

/** The client side of the Raft RPCs. Handlers never run inside `send`. */
export interface RaftClient {
  send(request: TracedRequest): void;
  /** Connects in advance to voters that may have to be called soon. */
  greet(clusterId: Uuid, voters: readonly Voter[]): void;
  /** Cancels all requests and closes all connections. No handler runs afterwards. */
  close(): void;
}

/** Maximum number of endpoints with a cached connection. Voters may move or be replaced any number of times. */
const PEERS_MAX = 64;

/** Creates a RaftClient. It opens one connection per voter or bootstrap endpoint, on demand. */
export function createRaftClient(options: {
  readonly connector: Connector;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly handlers: RaftClientHandlers;
}): RaftClient {
  const { connector, clock, timers, logger, handlers } = options;
  const peers = new Map<string, PeerConnection>();
  let fetchesFrom: PeerConnection | undefined;

  function peerAt(endpoint: Endpoint): PeerConnection {
    const key = endpointText(endpoint);
    const known = peers.get(key);
    if (known === undefined) evictIdlePeer();
    const peer = known ?? new PeerConnection({ endpoint, connector, clock, timers, logger, handlers });
    // Re-insert, so that the map is ordered from least to most recently used.
    peers.delete(key);
    peers.set(key, peer);
    return peer;
  }

  function evictIdlePeer(): void {
    for (const [key, peer] of peers) {
      if (peers.size < PEERS_MAX) return;
      if (!peer.isIdle) continue;
      peer.close();
      peers.delete(key);
    }
  }

  function peerFor({ endpoint, nodeId }: OutgoingRequest): PeerConnection {
    const peer = peerAt(endpoint);
    if (nodeId !== NO_NODE) peer.nodeId = nodeId;
    return peer;
  }

  return {
    send(request) {
      const peer = peerFor(request);
      if (request.request.type !== 'fetch') return peer.call(request, request.span);
      // A replica fetches from one node at a time. The stream to the previous node could only report that node's death.
      if (fetchesFrom !== peer) fetchesFrom?.endFetching();
      fetchesFrom = peer;
      peer.fetch(request);
    },
    greet(clusterId, voters) {
      for (const { key, endpoint } of voters) peerAt(endpoint).greet(clusterId, key);
    },
    close() {
      for (const peer of peers.values()) peer.close();
      peers.clear();
    },
  };
}
