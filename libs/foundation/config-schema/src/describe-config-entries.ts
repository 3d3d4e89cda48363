import { STATELESS_ROLES } from '@milena/model';
import type { DescribedConfig, ConfigSource, ConfigSynonym } from './described-config';
import { CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import type { ConfigOrigin } from './config-value';
import { groupSynonym } from './group-config';
import type { KeyDefinition } from './key-definition';
import { parseValue } from './parse-value';
import { normalizeConfigValue } from './normalize-config-value';
import { layeredServerConfig, serverKey, type ServerConfigLayers } from './server-config-layers';
import { serverSynonyms } from './server-synonyms';
import { isKafkaTopicKey, resolveTopicConfig } from './topic-config';
import { TOPIC_SYNONYMS } from './topic-synonyms';

const NON_BROKER_SCOPES: readonly KeyDefinition['scope'][] = [...STATELESS_ROLES, 'zookeeper mode'];

/** Kafka describes these keys only while they are set, and its tools parse the value of each one that is described. */
const THROTTLE_RATE_KEYS: readonly (keyof typeof SERVER_KEYS)[] = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
];

/** Describes all configs of a topic. `own` holds the overrides set on the topic. */
export function describeTopicConfigEntries(
  own: ReadonlyMap<string, string>,
  layers: ServerConfigLayers,
): readonly DescribedConfig[] {
  const config = resolveTopicConfig(own, layeredServerConfig(layers));
  const all = Object.keys(TOPIC_KEYS) as (keyof typeof TOPIC_KEYS)[];
  // Tools copy the described configs to Kafka clusters, which reject a name that they do not know.
  const keys = all.filter((name) => isKafkaTopicKey(name) || own.has(name));
  return keys.map((name) => {
    const [synonym] = TOPIC_SYNONYMS[name] ?? [];
    const inherited = synonym === undefined ? [] : serverSynonyms(synonym.key, layers);
    return describeResourceEntry(name, TOPIC_KEYS[name], { own, source: 'topic', inherited, value: config.text(name) });
  });
}

/** Describes all configs of a group. `own` holds the overrides set on the group. */
export function describeGroupConfigEntries(
  own: ReadonlyMap<string, string>,
  layers: ServerConfigLayers,
): readonly DescribedConfig[] {
  return Object.entries<KeyDefinition>(GROUP_CONFIG_KEYS).map(([name, definition]) => {
    const key = groupSynonym(name);
    const inherited = key === undefined ? selfSynonym(name, definition) : serverSynonyms(key, layers);
    const shown = key === undefined ? definition : sensitiveIfProvided(definition, layers.server.origin(key));
    return describeResourceEntry(name, shown, { own, source: 'group', inherited, value: inherited[0]?.value });
  });
}

/** Describes all configs of a client metrics subscription. `own` holds the values set on the subscription. */
export function describeClientMetricsConfigEntries(own: ReadonlyMap<string, string>): readonly DescribedConfig[] {
  return Object.entries<KeyDefinition>(CLIENT_METRICS_KEYS).map(([name, definition]) =>
    describeResourceEntry(name, definition, {
      own,
      source: 'client metrics',
      inherited: [],
      value: definition.default,
    }),
  );
}

/**
 * Describes all configs of a broker, including unknown dynamic configs. Configs that only gateways, ZooKeeper shims or
 * ZooKeeper mode use are omitted, and so are throttle rates that are not set.
 */
export function describeBrokerConfigEntries(layers: ServerConfigLayers): readonly DescribedConfig[] {
  const config = layeredServerConfig(layers);
  const all = Object.keys(SERVER_KEYS) as (keyof typeof SERVER_KEYS)[];
  const keys = all
    .filter((name) => !NON_BROKER_SCOPES.includes(SERVER_KEYS[name].scope))
    .filter((name) => !THROTTLE_RATE_KEYS.includes(name) || config.text(name) !== undefined);
  const others = [...new Set([...layers.broker.keys(), ...layers.cluster.keys()])].filter(isUnknown);
  return [
    ...keys.map((name) => {
      const shown = sensitiveIfProvided(SERVER_KEYS[name], layers.server.origin(name));
      return describeEntry(name, shown, config.text(name), serverSynonyms(name, layers));
    }),
    ...others.map((name) => describeUnknownEntry(name, layers)),
  ];
}

/** Lists the keys of any role that a process was started with, sorted by key. A value that may be a secret is undefined. */
export function describeGivenConfigEntries(server: ServerConfigLayers['server']) {
  const keys = (Object.keys(SERVER_KEYS) as (keyof typeof SERVER_KEYS)[]).filter((key) => server.isGiven(key)).sort();
  return keys.map((key) => {
    const origin = server.origin(key);
    const { sensitive = false } = sensitiveIfProvided(SERVER_KEYS[key], origin);
    return { key, value: sensitive ? undefined : server.text(key), origin: origin.place };
  });
}

/** Describes the cluster-wide dynamic broker configs that are set (Kafka's default broker resource), and no others. */
export function describeClusterConfigEntries(cluster: ReadonlyMap<string, string>): readonly DescribedConfig[] {
  return [...cluster].map(([name, value]) => {
    const definition = serverKey(name);
    if (definition === undefined) return describeUnknownEntry(name, { cluster, broker: new Map() });
    return describeEntry(name, definition, value, [{ name, value, source: 'cluster' }]);
  });
}

/** The synonyms of a group config that has no broker config as its default: Kafka lists the config itself. */
function selfSynonym(name: string, { default: value }: KeyDefinition): readonly ConfigSynonym[] {
  return [{ name, value, source: 'default' }];
}

/**
 * Marks a key as sensitive if its value is free text from a config provider, and so may be a secret. Numbers, booleans and
 * enum values stay visible: topics inherit them, and clients parse them.
 */
function sensitiveIfProvided(definition: KeyDefinition, origin: ConfigOrigin): KeyDefinition {
  const isFreeText = definition.values === undefined && ['string', 'list', 'class'].includes(definition.type);
  return origin.isProvided === true && isFreeText ? { ...definition, sensitive: true } : definition;
}

function describeResourceEntry(
  name: string,
  definition: KeyDefinition,
  resource: {
    readonly own: ReadonlyMap<string, string>;
    readonly source: ConfigSource;
    readonly inherited: readonly ConfigSynonym[];
    /** The value that applies if the resource has no override. */
    readonly value: string | undefined;
  },
): DescribedConfig {
  const { own, source, inherited } = resource;
  const value = own.get(name);
  const isOwn = value !== undefined && parseValue(definition, value).ok;
  if (!isOwn) return describeEntry(name, definition, resource.value, inherited);
  return describeEntry(name, definition, value, [
    { name, value: normalizeConfigValue(definition, value), source },
    ...inherited,
  ]);
}

function describeEntry(
  name: string,
  definition: KeyDefinition,
  value: string | undefined,
  synonyms: readonly ConfigSynonym[],
): DescribedConfig {
  const { type, doc, update, sensitive = false } = definition;
  return {
    name,
    value: sensitive || value === undefined ? undefined : normalizeConfigValue(definition, value),
    source: synonyms[0]?.source ?? 'default',
    readOnly: update === 'read-only',
    sensitive,
    type,
    doc,
    synonyms: sensitive ? synonyms.map((synonym) => ({ ...synonym, value: undefined })) : synonyms,
  };
}

/**
 * Describes an unknown dynamic config that a tool or plugin has stored. Its value is hidden, because it may be a
 * password.
 */
function describeUnknownEntry(
  name: string,
  { broker, cluster }: Pick<ServerConfigLayers, 'broker' | 'cluster'>,
): DescribedConfig {
  const sources = [
    ...(broker.has(name) ? ['broker' as const] : []),
    ...(cluster.has(name) ? ['cluster' as const] : []),
  ];
  return {
    name,
    value: undefined,
    source: sources[0] ?? 'default',
    readOnly: true,
    sensitive: true,
    type: undefined,
    doc: undefined,
    synonyms: sources.map((source) => ({ name, value: undefined, source })),
  };
}

function isUnknown(name: string): boolean {
  return serverKey(name) === undefined;
}
