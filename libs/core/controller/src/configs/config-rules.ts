import {
  layeredServerConfig,
  resolveTopicConfig,
  serverKey,
  topicKey,
  validateBrokerConfig,
  validateClientMetricsConfig,
  validateGroupConfig,
  validateTopicConfig,
  type ServerConfig,
} from '@milena/config-schema';
import { type ConfigResource, type MetadataImage } from '@milena/metadata';
import { failure, success, unreachable, type Result } from '@milena/model';
import { isStoredInZookeeper } from '../cluster/feature-levels';
import { isElrEnabled, MIN_ISR_KEY } from '../partitions/partition-rules';
import { brokerTieringError, topicTieringError } from '../remote-log/tiering-config-errors';
import { schemasTopicError } from '../topics/schemas-topic-error';
import { topicNameError } from '../topics/topic-name';

/** Validation and defaults for the config keys of one resource. */
export interface ConfigRules {
  /** Validates the resource's complete configuration. Fails with INVALID_CONFIG or INVALID_REQUEST, naming the keys. */
  check(entries: ReadonlyMap<string, string>): Result<void>;
  isList(key: string): boolean;
  /** The value that a key inherits if the resource does not set it; undefined if there is none. */
  inherited(key: string): string | undefined;
}

/**
 * The config rules for a resource. Fails with INVALID_REQUEST for an invalid name, and with UNKNOWN_TOPIC_OR_PARTITION
 * or BROKER_ID_NOT_REGISTERED if the resource does not exist. Groups and client metrics subscriptions can be configured
 * without existing.
 */
export function configRules(
  image: MetadataImage,
  { type, name }: ConfigResource,
  server: ServerConfig,
): Result<ConfigRules> {
  if (name === '' && type !== 'BROKER')
    return failure('INVALID_REQUEST', `there is no default ${RESOURCE_LABELS[type]}`);
  switch (type) {
    case 'TOPIC':
      return topicRules(image, name, server);
    case 'BROKER':
      return brokerRules(image, name, server);
    case 'GROUP':
      return success({ ...WITHOUT_LISTS, check: (entries) => validateGroupConfig(entries, server) });
    case 'CLIENT_METRICS':
      return success({ ...WITHOUT_LISTS, check: validateClientMetricsConfig });
    default:
      return unreachable(type);
  }
}

const RESOURCE_LABELS = { TOPIC: 'topic', GROUP: 'group', CLIENT_METRICS: 'client metrics subscription' } as const;

/** For groups and client metrics, Kafka does not support APPEND and SUBTRACT: lists can only be replaced. */
const WITHOUT_LISTS = { isList: () => false, inherited: () => undefined } as const;

/** The config rules for a topic. As in Kafka, the entries are validated before the topic's existence. */
function topicRules(image: MetadataImage, name: string, server: ServerConfig): Result<ConfigRules> {
  const misnamed = topicNameError(name);
  if (misnamed !== undefined) return { ok: false, error: misnamed };
  return success({
    check: (entries) => {
      const checked = validateTopicConfig(entries);
      if (!checked.ok) return checked;
      const error =
        topicTieringError(image, { name, entries }, server) ?? schemasTopicError(image, { name, entries }, server);
      if (error !== undefined) return { ok: false, error };
      if (image.topicByName(name) !== undefined) return checked;
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `The topic '${name}' does not exist.`);
    },
    isList: (key) => topicKey(key)?.type === 'list',
    inherited: (key) =>
      topicKey(key) === undefined
        ? undefined
        : resolveTopicConfig(new Map(), clusterServer(image, server)).text(key as never),
  });
}

function brokerRules(image: MetadataImage, name: string, server: ServerConfig): Result<ConfigRules> {
  if (name !== '' && !/^(0|[1-9]\d{0,9})$/.test(name)) {
    return failure('INVALID_REQUEST', `'${name}' is not a valid broker id`);
  }
  if (name !== '' && !isNode(image, Number(name), server)) {
    return failure('BROKER_ID_NOT_REGISTERED', `there is no broker or controller ${name}`);
  }
  return success({
    check: (entries) => {
      const rejection = isElrEnabled(image) ? minIsrError(image, name, entries) : undefined;
      const checked =
        rejection ?? cordonError(image, entries) ?? validateBrokerConfig(entries, name === '' ? 'all' : 'one');
      const error = checked.ok ? brokerTieringError(image, { name, entries }, server) : undefined;
      return error === undefined ? checked : { ok: false, error };
    },
    isList: (key) => serverKey(key)?.type === 'list',
    inherited: (key) => (serverKey(key) === undefined ? undefined : clusterServer(image, server).text(key as never)),
  });
}

/** Whether a BROKER resource can have this id. As in Kafka, that resource type also holds a controller's configs. */
function isNode(image: MetadataImage, nodeId: number, server: ServerConfig): boolean {
  if (image.broker(nodeId) !== undefined || image.controllers().some(({ id }) => id === nodeId)) return true;
  return server.list('controller.quorum.voters').some((voter) => Number.parseInt(voter, 10) === nodeId);
}

/**
 * Validates a change of min.insync.replicas while ELR is enabled. All nodes must use the same value: a broker with a
 * smaller one would commit records that the controller assumes to be uncommitted. So per-broker values are rejected,
 * and so is removing the cluster-wide default, which would expose each broker's static value.
 */
function minIsrError(
  image: MetadataImage,
  name: string,
  entries: ReadonlyMap<string, string>,
): Result<void> | undefined {
  const before = image.configValue({ type: 'BROKER', name }, MIN_ISR_KEY);
  const after = entries.get(MIN_ISR_KEY);
  if (after === before) return undefined;
  if (name === '') {
    if (after !== undefined) return undefined;
    return failure(
      'INVALID_CONFIG',
      `the cluster-wide ${MIN_ISR_KEY} can be changed but not removed while ELR is enabled`,
    );
  }
  if (after === undefined) return undefined;
  return failure(
    'INVALID_CONFIG',
    `${MIN_ISR_KEY} cannot be set per broker while ELR is enabled; set it per topic or cluster-wide`,
  );
}

/** Validates `cordoned.log.dirs` (KIP-1066). Only the broker knows its log directories, so it checks the paths. */
function cordonError(image: MetadataImage, entries: ReadonlyMap<string, string>): Result<void> | undefined {
  const value = entries.get('cordoned.log.dirs')?.trim();
  if (value === undefined) return undefined;
  if (image.zkMigration.state === 'MIGRATION')
    return failure('INVALID_CONFIG', 'cordoned.log.dirs cannot be set until the migration from ZooKeeper is finalized');
  if (isStoredInZookeeper(image))
    return failure('INVALID_CONFIG', 'cordoned.log.dirs is not available in ZooKeeper mode');
  if (value === '*' || !value.split(',').some((entry) => entry.trim() === '*')) return undefined;
  return failure('INVALID_REQUEST', 'when cordoned.log.dirs is set to *, it must not contain other values');
}

/** The controller's static configuration, overridden by the dynamic cluster-wide defaults. */
function clusterServer(image: MetadataImage, server: ServerConfig): ServerConfig {
  const cluster = image.config({ type: 'BROKER', name: '' });
  return layeredServerConfig({ server, cluster, broker: new Map() });
}
