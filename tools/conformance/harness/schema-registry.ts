// The REST API of the schema registries of `startCluster({ registries })`, on plain and secured clusters.
import type { Cluster } from './cluster.ts';
import { fetchFrom, httpUrl } from './secured/client-security.ts';

/**
 * The URL of each registry, in the order of `cluster.ids('registry')`. On a secured cluster, `clientCredentials()` has
 * the CA and a user who may do everything.
 */
export const registryUrls = (cluster: Cluster) =>
  cluster.ids('registry').map((id) => httpUrl(cluster.listener('registry', id, 'HTTP')));

/**
 * Returns a function that sends a request to one registry, by default the first, and resolves to the status and the
 * parsed body. It rejects if no response arrives within `timeoutMs`.
 */
export function registryCalls(cluster: Cluster, id = cluster.ids('registry')[0]!, timeoutMs = 30_000) {
  const address = cluster.listener('registry', id, 'HTTP');

  return async <Body = unknown>(
    method: string,
    path: string,
    body?: unknown,
  ): Promise<{ status: number; body: Body }> => {
    const response = await fetchFrom(address, path, {
      method,
      signal: AbortSignal.timeout(timeoutMs),
      ...(body !== undefined && {
        headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
        body: JSON.stringify(body),
      }),
    });
    return { status: response.status, body: JSON.parse(await response.text()) };
  };
}

/** Sends a request to a registry. The type argument is the shape of the response's body. */
export type RegistryCall = ReturnType<typeof registryCalls>;
