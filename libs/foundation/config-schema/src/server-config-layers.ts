import { SERVER_KEYS } from './config-tables';
import type { ConfigValue } from './config-value';
import { definitionIn, type KeyDefinition } from './key-definition';
import { parseValue } from './parse-value';
import { withoutDynamicConfigs, type EffectiveServerConfig, type ServerConfig } from './typed-config';

/** The layers of a broker's configuration: the static configuration from startup, and the dynamic configs. */
export interface ServerConfigLayers {
  /** The static configuration, from the command line, environment, properties file and defaults. */
  readonly server: ServerConfig;
  /** Cluster-wide dynamic configs (Kafka's default broker resource). They override `server`. */
  readonly cluster: ReadonlyMap<string, string>;
  /** Dynamic configs of this broker. They override both `cluster` and `server`. */
  readonly broker: ReadonlyMap<string, string>;
}

/**
 * The effective configuration of a broker. A dynamic value is ignored if it does not parse or if its config is
 * read-only.
 */
export function layeredServerConfig({ server, cluster, broker }: ServerConfigLayers): EffectiveServerConfig {
  const values = new Map<string, ConfigValue>();
  for (const [place, entries] of [
    ['cluster', cluster],
    ['broker', broker],
  ] as const) {
    for (const [key, text] of entries) {
      const definition = dynamicKey(key);
      const parsed = definition === undefined ? undefined : parseValue(definition, text);
      if (parsed?.ok === true) values.set(key, { text, parsed: parsed.value, origin: { source: 'dynamic', place } });
    }
  }
  return withoutDynamicConfigs(server).with(values);
}

/**
 * The definition of a server config; undefined for an unknown name. Only own properties count, because names come from
 * clients and could be `constructor`.
 */
export function serverKey(key: string): KeyDefinition | undefined {
  return definitionIn(SERVER_KEYS, key);
}

/** The definition of a server config that can be updated dynamically; undefined for any other name. */
export function dynamicKey(key: string): KeyDefinition | undefined {
  const definition = serverKey(key);
  return definition?.update === 'read-only' ? undefined : definition;
}
