import { QueryClient } from '@tanstack/react-query';
import { isGatewayUnreachable } from '../api/describe-error';
import { isPolled } from '../api/is-polled';
import type { GatewayConnection } from '../api/gateway-connection';

const REFRESH_MS = 5_000;
const CACHE_MS = 60_000;

/** Creates the cache of responses. By default a query is repeated every 5 s while its tab is visible. */
export function createQueryClient(connection: GatewayConnection): QueryClient {
  // The gateway may be on loopback or a private network, so the browser's notion of being offline does not apply.
  const networkMode = 'always';
  const client = new QueryClient({
    defaultOptions: {
      queries: { networkMode, refetchInterval: REFRESH_MS, gcTime: CACHE_MS, retry: false },
      mutations: { networkMode },
    },
  });
  // When the gateway is lost, every polled view turns stale at once. When it is back, every failed view recovers.
  connection.subscribe(() => {
    void client.refetchQueries(
      { type: 'active', predicate: (query) => isPolled(query) || isGatewayUnreachable(query.state.error) },
      { cancelRefetch: false },
    );
  });
  return client;
}
