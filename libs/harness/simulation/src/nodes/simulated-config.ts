import { problemText, resolveServerConfig, type ConfigOrigin, type ServerConfig } from '@milena/config-schema';

const ORIGIN: ConfigOrigin = { source: 'command line', place: 'simulation' };

/** A run lasts only seconds, so an idle controller must write its no-op records often enough to overlap with faults. */
const SHORT_IDLE_INTERVAL = { 'metadata.max.idle.interval.ms': '500' };

/** Returns a validated server config with `keys` set and Kafka's defaults for the rest. */
export function simulatedConfig(keys: Readonly<Record<string, string>>): ServerConfig {
  const resolved = resolveServerConfig(
    Object.entries({ ...SHORT_IDLE_INTERVAL, ...keys }).map(([key, text]) => ({ key, text, origin: ORIGIN })),
  );
  if (!resolved.ok) throw new Error(resolved.problems.map(problemText).join('; '));
  return resolved.config;
}
