import { layeredServerConfig, type EffectiveServerConfig, type ServerConfig } from '@milena/config-schema';
import { addressBytes } from '@milena/model';

/** The connection limits of one listener. Kafka's keys are in brackets. */
export interface AdmissionLimits {
  /** Maximum number of open connections [max.connections]. */
  readonly connectionsMax: number;
  /**
   * Maximum number of open connections from an IP address [max.connections.per.ip, max.connections.per.ip.overrides].
   */
  readonly connectionsPerIpMax: (ip: string) => number;
  /** Maximum number of new connections per second [max.connection.creation.rate]. */
  readonly creationRateMax: number;
}

/** The limits of a listener that has no config keys. They equal the defaults of the keys. */
export const DEFAULT_ADMISSION_LIMITS: AdmissionLimits = {
  connectionsMax: 10_000,
  connectionsPerIpMax: () => 500,
  creationRateMax: Infinity,
};

/** Reads the limits from Kafka's keys. `capacity` is the number of connections that the process has file descriptors for. */
export function admissionLimits(server: EffectiveServerConfig, capacity: number): AdmissionLimits {
  const overrides = new Map<string | undefined, number>();
  for (const [, ip = '', count] of server.string('max.connections.per.ip.overrides').matchAll(/([^,\s]+):(\d+)/g))
    overrides.set(addressBytes(ip)?.join() ?? ip, Number(count));
  const perIp = server.number('max.connections.per.ip');
  return {
    connectionsMax: Math.min(server.number('max.connections'), capacity),
    connectionsPerIpMax: (ip) => overrides.get(addressBytes(ip)?.join()) ?? perIp,
    creationRateMax: Math.max(1, server.number('max.connection.creation.rate')),
  };
}

/** Reads the limits as `admissionLimits` does, with a node's own dynamic configs applied over its static ones. */
export function dynamicAdmissionLimits(
  server: ServerConfig,
  own: ReadonlyMap<string, string>,
  capacity: number,
): AdmissionLimits {
  return admissionLimits(layeredServerConfig({ server, cluster: new Map(), broker: own }), capacity);
}
