import { endpointText, LruCache, type Endpoint } from '@milena/model';
import type { CallOptions, Channel, Connector, UnaryOutcome } from '@milena/platform';

interface Connection {
  readonly channel: Channel;
  inFlight: number;
  dropped: boolean;
}

/**
 * Caches one connection per endpoint for unary calls of one purpose. A failed connection is never reused: the next call
 * reconnects, which finds a restarted peer or a changed address. The failed one is closed when its last call completes.
 * A connection that is still in its handshakes has not failed; see `Channel.isConnecting`.
 */
export interface ChannelCache {
  unary(endpoint: Endpoint, method: string, request: Uint8Array, options: CallOptions): Promise<UnaryOutcome>;
  /** Closes every connection. In-flight calls fail as cancelled. */
  close(): void;
}

/** Creates an empty ChannelCache. It holds at most `maxConnections` endpoints and evicts the least recently used. */
export function createChannelCache(options: {
  readonly connector: Connector;
  readonly purpose: string;
  readonly maxConnections?: number;
}): ChannelCache {
  const { connector, purpose, maxConnections = 16 } = options;
  const connections = new LruCache<string, Connection>(maxConnections);
  const open = new Set<Connection>();

  function take(endpoint: Endpoint): Connection {
    const key = endpointText(endpoint);
    const connection = connections.get(key) ?? connect(endpoint);
    for (const evicted of connections.set(key, connection)) drop(evicted);
    return connection;
  }

  function connect(endpoint: Endpoint): Connection {
    const connection = { channel: connector.connect(endpoint, purpose), inFlight: 0, dropped: false };
    open.add(connection);
    return connection;
  }

  function closeWhenUnused(connection: Connection): void {
    if (!connection.dropped || connection.inFlight > 0 || !open.delete(connection)) return;
    connection.channel.close();
  }

  function drop(connection: Connection): void {
    connection.dropped = true;
    closeWhenUnused(connection);
  }

  return {
    async unary(endpoint, method, request, callOptions) {
      const connection = take(endpoint);
      connection.inFlight++;
      const outcome = await connection.channel.unary(method, request, callOptions);
      connection.inFlight--;
      const key = endpointText(endpoint);
      const hasFailed = !outcome.ok && outcome.error.reason !== 'status' && connection.channel.isConnecting !== true;
      if (hasFailed && connections.peek(key) === connection) {
        connections.delete(key);
        drop(connection);
      }
      closeWhenUnused(connection);
      return outcome;
    },
    close() {
      for (const connection of open) connection.channel.close();
      open.clear();
      connections.evictWhile(() => true);
    },
  };
}
