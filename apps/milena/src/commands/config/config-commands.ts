import { CommandFailure, configValues, printRows, type Column } from '@milena/cli-runtime';
import {
  throwOnError,
  valueOrThrow,
  withCluster,
  type ClusterClient,
  type ClusterOptions,
  type KafkaClient,
} from '@milena/cli-runtime/kafka';
import { checkConfigChanges, CONFIG_SOURCES, mayBeSecret } from '@milena/config-schema';
import { describeConfigs, incrementalAlterConfigs, metadata } from '@milena/kafka-protocol';
import { configResourceTypeOnWire } from '@milena/metadata';
import { shellWord, unknownGroupWarning } from '@milena/model';
import { groupMayExist } from '../group/group-may-exist';
import { printWarnings } from '../print-warnings';
import { configNode } from './config-node';

const RESOURCE_TYPES = { topic: 'TOPIC', broker: 'BROKER', group: 'GROUP' } as const;
const OPERATIONS = { set: 0, delete: 1 } as const;
/** Display names of Kafka's config sources; `default` is the built-in default. */
const SOURCES = new Map<number, string>([
  [CONFIG_SOURCES.topic, 'topic'],
  [CONFIG_SOURCES.broker, 'broker (dynamic)'],
  [CONFIG_SOURCES.cluster, 'brokers (dynamic)'],
  [CONFIG_SOURCES.static, 'broker (static)'],
  [CONFIG_SOURCES.default, 'default'],
  [CONFIG_SOURCES.group, 'group'],
]);
/** Timeout of a config change, which the broker forwards to the controller. */
const CHANGE_TIMEOUT_MS = 20_000;

export type ConfigResource = keyof typeof RESOURCE_TYPES;

export interface ConfigGetOptions extends ClusterOptions {
  /** Show only the keys whose source is not the built-in default. */
  readonly changed?: true;
}

export interface ConfigSetOptions extends ClusterOptions {
  /** Keys to reset to their defaults. */
  readonly delete: readonly string[];
  /** Validate the change without applying it. */
  readonly dryRun?: true;
}

interface ConfigRow {
  readonly key: string;
  /** Null if the value is sensitive. */
  readonly value: string | null;
  readonly source: string;
  readonly readOnly: boolean;
}

const COLUMNS: readonly Column<ConfigRow>[] = [
  { heading: 'KEY', cell: ({ key }) => key },
  { heading: 'VALUE', cell: ({ value }) => (value === null ? '(hidden)' : value || '(empty)') },
  { heading: 'SOURCE', cell: ({ source }) => source },
];

/** `milena config get topic|broker|group <name> [key...]`. */
export async function getConfig(
  resource: ConfigResource,
  name: string,
  keys: readonly string[],
  options: ConfigGetOptions,
): Promise<void> {
  const subject = `${resource} ${name}`;
  const rows = await withCluster(options, async (cluster) => {
    const client = await brokerForConfig(cluster, resource, name);
    const wanted = { ...wireResource(resource, name), configurationKeys: keys.length > 0 ? keys : null };
    const { results } = await client.request(describeConfigs, { resources: [wanted] });
    const [result] = results;
    throwOnError(subject, result?.errorCode ?? 0, result?.errorMessage);
    return (result?.configs ?? [])
      .filter(({ configSource }) => options.changed !== true || configSource !== CONFIG_SOURCES.default)
      .map(({ name: key, value, configSource, readOnly, isSensitive }) => {
        const source = SOURCES.get(configSource) ?? `source ${configSource}`;
        return { key, value: isSensitive ? null : (value ?? ''), source, readOnly };
      })
      .sort((left, right) => (left.key < right.key ? -1 : 1));
  });
  const missing = keys.find((key) => options.changed !== true && !rows.some((row) => row.key === key));
  if (missing !== undefined) {
    throw new CommandFailure(
      3,
      `${subject}: ${missing}: no such key; run milena config get ${shellWord(resource)} ${shellWord(name)} to see the keys`,
    );
  }
  await printRows(options.output, rows, COLUMNS);
}

/** `milena config set topic|broker|group <name> [key=value...] [--delete key]`: changes only the given keys. */
export async function setConfig(
  resource: ConfigResource,
  name: string,
  settings: readonly string[],
  options: ConfigSetOptions,
): Promise<void> {
  const changes = [
    ...configValues(settings, 'setting').map((each) => ({ ...each, change: 'set' as const })),
    ...options.delete.map((key) => ({ name: key, value: null, change: 'delete' as const })),
  ];
  if (changes.length === 0) throw new CommandFailure(2, 'nothing to change: specify key=value or --delete key');
  const alteration = { resource, name, changes, validateOnly: options.dryRun === true };
  const warnings = await withCluster(options, async (cluster) => {
    const client = await brokerForConfig(cluster, resource, name);
    const ofKeys = await checkAlteration(client, alteration);
    await alterConfigs(client, alteration);
    const isUnknownGroup = resource === 'group' && !(await groupMayExist(cluster, name));
    return isUnknownGroup ? [unknownGroupWarning(name, 'configs'), ...ofKeys] : ofKeys;
  });
  const rows = changes.map(({ name: key, value, change }) => ({
    key,
    value: resource === 'broker' && mayBeSecret(key) ? null : value,
    change,
  }));
  await printRows(options.output, rows, [
    { heading: 'KEY', cell: ({ key }) => key },
    { heading: 'VALUE', cell: ({ value }) => value ?? '-' },
    { heading: options.dryRun === true ? 'WOULD BE' : 'DONE', cell: ({ change }) => change },
  ]);
  printWarnings(warnings);
}

/** Returns the warnings about a change. Throws a CommandFailure for an unknown key. */
async function checkAlteration(client: KafkaClient, alteration: ConfigAlteration): Promise<readonly string[]> {
  const { resource, name, changes } = alteration;
  const setsMinIsr = resource === 'topic' && changes.some((each) => each.name === 'min.insync.replicas');
  const checked = checkConfigChanges(
    {
      type: RESOURCE_TYPES[resource],
      ownKeys: changes.some(({ change }) => change === 'delete') ? await ownKeys(client, alteration) : undefined,
      replicationFactor: setsMinIsr ? await replicaCount(client, name) : undefined,
    },
    changes.map(({ name: key, value }) => ({ name: key, value: value ?? undefined })),
  );
  return valueOrThrow(`${resource} ${name}`, checked);
}

/** The keys that are set on the resource itself; undefined if the broker does not describe the resource. */
async function ownKeys(client: KafkaClient, { resource, name }: ConfigAlteration): Promise<Set<string> | undefined> {
  const wanted = { ...wireResource(resource, name), configurationKeys: null };
  const [result] = (await client.request(describeConfigs, { resources: [wanted] })).results;
  if (result?.errorCode !== 0) return undefined;
  const source = CONFIG_SOURCES[wanted.resourceName === '' ? 'cluster' : resource];
  return new Set(result.configs.filter(({ configSource }) => configSource === source).map((config) => config.name));
}

/** The replicas of a topic's first partition. Naming the topic would cause an audited denial without DESCRIBE on it. */
async function replicaCount(client: KafkaClient, topic: string): Promise<number | undefined> {
  const { topics } = await client.request(metadata, { topics: null, allowAutoTopicCreation: false });
  return topics.find(({ name }) => name === topic)?.partitions[0]?.replicaNodes.length;
}

/** Kafka names the defaults of all brokers with the empty string. */
function wireResource(resource: ConfigResource, name: string) {
  return {
    resourceType: configResourceTypeOnWire.toWire(RESOURCE_TYPES[resource]),
    resourceName: resource === 'broker' && name === 'default' ? '' : name,
  };
}

/** Returns the node to send a config request to: the named node for its own configs, otherwise any broker. */
async function brokerForConfig(cluster: ClusterClient, resource: ConfigResource, name: string): Promise<KafkaClient> {
  if (resource !== 'broker' || name === 'default') return cluster.any;
  if (!/^\d{1,9}$/.test(name)) throw new CommandFailure(2, `broker ${name}: must be a numeric broker id, or default`);
  return configNode(cluster, Number(name));
}

interface ConfigAlteration {
  readonly resource: ConfigResource;
  readonly name: string;
  readonly changes: readonly { name: string; value: string | null; change: keyof typeof OPERATIONS }[];
  readonly validateOnly: boolean;
}

/** Sets and deletes configs of one resource with IncrementalAlterConfigs. Throws CommandFailure if that is rejected. */
export async function alterConfigs(
  client: KafkaClient,
  { resource, name, changes, validateOnly }: ConfigAlteration,
): Promise<void> {
  const configs = changes.map(({ name: key, value, change }) => ({
    name: key,
    configOperation: OPERATIONS[change],
    value,
  }));
  const body = { resources: [{ ...wireResource(resource, name), configs }], validateOnly };
  const { responses } = await client.request(incrementalAlterConfigs, body, { timeoutMs: CHANGE_TIMEOUT_MS });
  const [response] = responses;
  throwOnError(`${resource} ${name}`, response?.errorCode ?? 0, response?.errorMessage);
}
