import {
  layeredServerConfig,
  resolveTopicConfig,
  tieredRetentionError,
  type ServerConfig,
} from '@milena/config-schema';
import {
  isInternalTopic,
  isReadOnlyMirror,
  isTieredTopic,
  REMOTE_STORAGE_FEATURE,
  type MetadataImage,
} from '@milena/metadata';
import { hasRemoteRecords, type Failure } from '@milena/model';
import { isStoredInZookeeper } from '../cluster/feature-levels';
import { errorOf } from '../decision';

type Entries = ReadonlyMap<string, string>;

const NO_ENTRIES: Entries = new Map();
const ENABLE_KEY = 'remote.storage.enable';
const RETENTION_DEFAULTS = /^log\.(retention|local\.retention|remote\.copy\.lag)\./;

// Kafka's messages, which its tests and its users search for.
const SYSTEM_DISABLED =
  'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.';
const COMPACTED =
  'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.';
const DISABLED_WITHOUT_DELETE =
  'It is invalid to disable remote storage without deleting remote data. ' +
  'If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. ' +
  'If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.';

/**
 * Checks the complete new configuration of a topic, whose single values are valid, against the rules of tiered storage
 * (KIP-405, KIP-950, KIP-1241). The error is INVALID_CONFIG. `server` is the controller's static configuration.
 */
export function topicTieringError(
  image: MetadataImage,
  topic: { readonly name: string; readonly entries: Entries },
  server: ServerConfig,
): Failure | undefined {
  const { name, entries } = topic;
  const wasTiered = isTieredTopic(image, name);
  if (!wasTiered && !entries.has(ENABLE_KEY)) return undefined;
  const defaults = withClusterDefaults(server, image.config({ type: 'BROKER', name: '' }));
  const config = resolveTopicConfig(entries, defaults);
  if (!config.boolean(ENABLE_KEY))
    return invalid(wasTiered && !config.boolean('remote.log.delete.on.disable') ? DISABLED_WITHOUT_DELETE : undefined);
  const policy = (entries.has('cleanup.policy') ? config : resolveTopicConfig(NO_ENTRIES, defaults)).list(
    'cleanup.policy',
  );
  const isInternal = isInternalTopic(name) || name === server.string('schema.registry.topic');
  const topicId = image.topicByName(name)?.id;
  if (topicId !== undefined && isReadOnlyMirror(image.mirrorTopic(topicId)))
    return invalid(`The read-only mirror topic '${name}' cannot be tiered until it is promoted or failed over.`);
  return invalid(
    (wasTiered ? undefined : unavailableReason(image)) ??
      (policy.includes('compact') ? COMPACTED : undefined) ??
      (isInternal ? `The internal topic '${name}' cannot be tiered.` : undefined) ??
      tieredRetentionError(config),
  );
}

/**
 * Checks the complete new dynamic configuration of a broker, or with the name '' of all brokers, for topic defaults that
 * contradict tiered storage. The error is INVALID_REQUEST. Only a default that the request changes can be rejected.
 */
export function brokerTieringError(
  image: MetadataImage,
  broker: { readonly name: string; readonly entries: Entries },
  server: ServerConfig,
): Failure | undefined {
  const { name, entries } = broker;
  const before = image.config({ type: 'BROKER', name });
  const changed = [...before.keys(), ...entries.keys()].filter((key) => before.get(key) !== entries.get(key));
  const cluster = name === '' ? entries : image.config({ type: 'BROKER', name: '' });
  const defaults = resolveTopicConfig(NO_ENTRIES, layeredServerConfig({ server, cluster, broker: entries }));
  if (changed.some((key) => RETENTION_DEFAULTS.test(key))) {
    const reason = tieredRetentionError(defaults);
    if (reason !== undefined) return errorOf('INVALID_REQUEST', reason);
  }
  if (!changed.includes('log.cleanup.policy') || !defaults.list('cleanup.policy').includes('compact')) return undefined;
  const topic = findTieredTopic(image, (each) => !image.config({ type: 'TOPIC', name: each }).has('cleanup.policy'));
  if (topic === undefined) return undefined;
  return errorOf(
    'INVALID_REQUEST',
    `log.cleanup.policy cannot include compact, because the tiered topic '${topic}' inherits it; set cleanup.policy=delete on that topic first`,
  );
}

/** The error for the registration of a broker without tiered storage, which could not serve the tiered topics. */
export function untieredBrokerError(image: MetadataImage, brokerId: number): Failure | undefined {
  const topic = findTieredTopic(image, () => true) ?? topicWithRemoteRecords(image);
  if (topic === undefined) return undefined;
  return errorOf(
    'INVALID_REGISTRATION',
    `broker ${brokerId} needs remote.log.storage.system.enable=true, because topic '${topic}' is tiered; delete all tiered topics, or disable their tiering, before you disable tiered storage on a broker`,
  );
}

/** The reason why no topic can be tiered in this cluster; undefined if topics can be. */
function unavailableReason(image: MetadataImage): string | undefined {
  if (image.zkMigration.state === 'MIGRATION')
    return `${ENABLE_KEY} cannot be set until the migration from ZooKeeper is finalized.`;
  if (isStoredInZookeeper(image)) return 'Tiered storage is not available in ZooKeeper mode.';
  const lacking = image.brokers().flatMap(({ id, hasRemoteStorage }) => (hasRemoteStorage === true ? [] : [id]));
  if (lacking.length === image.brokers().length) return SYSTEM_DISABLED;
  if (lacking.length > 0)
    return `${SYSTEM_DISABLED} Restart these brokers with remote.log.storage.system.enable=true: ${lacking.join(', ')}.`;
  if (image.featureLevel(REMOTE_STORAGE_FEATURE) > 0) return undefined;
  return `Tiered storage requires a feature level: run \`milena features upgrade ${REMOTE_STORAGE_FEATURE}=2\`.`;
}

function findTieredTopic(image: MetadataImage, matches: (name: string) => boolean): string | undefined {
  // A cluster that has never had tiered storage need not scan its topics.
  const mayHaveOne = image.remoteStorage !== undefined || image.brokers().some((each) => each.hasRemoteStorage);
  if (!mayHaveOne) return undefined;
  for (const { type, name } of image.configuredResources())
    if (type === 'TOPIC' && isTieredTopic(image, name) && matches(name)) return name;
  return undefined;
}

/** A topic with a remote log that is not empty, as it is for a short time after its tiering has been disabled. */
function topicWithRemoteRecords(image: MetadataImage): string | undefined {
  for (const { topicId, state } of image.remoteLogs())
    if (hasRemoteRecords(state)) return image.topicById(topicId)?.name;
  return undefined;
}

function withClusterDefaults(server: ServerConfig, cluster: Entries): ServerConfig {
  return layeredServerConfig({ server, cluster, broker: NO_ENTRIES });
}

function invalid(reason: string | undefined): Failure | undefined {
  return reason === undefined ? undefined : errorOf('INVALID_CONFIG', reason);
}
