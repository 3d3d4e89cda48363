import type { MetadataImage } from '@milena/metadata';
import type { NodeReport } from './finding';

/** The host of each broker and controller that is on a silent host, by node id as in resource names. */
export type SilentHosts = ReadonlyMap<string, string>;

/**
 * Finds the hosts of controllers on which no broker or controller has responded. Only brokers have a machine id, so the
 * advertised listeners identify a host.
 */
export function silentHosts(image: MetadataImage, nodes: readonly NodeReport[]): SilentHosts {
  const hosts = new Set(image.controllers().flatMap(({ listeners }) => listeners.map(({ host }) => host)));
  const placed = [...image.controllers(), ...image.brokers()].flatMap(({ id, listeners }) =>
    listeners.map(({ host }) => ({ id, host })),
  );
  const responded = new Set(nodes.map(({ nodeId }) => nodeId));
  for (const { id, host } of placed) if (responded.has(id)) hosts.delete(host);
  return new Map(placed.flatMap(({ id, host }) => (hosts.has(host) ? [[`${id}`, host]] : [])));
}
