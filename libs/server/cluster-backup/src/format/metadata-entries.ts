import { MalformedInput, UnsupportedFormat } from '@milena/bytes';
import { mayBeSecret, resolveTopicConfig, TOPIC_KEYS, type ServerConfig } from '@milena/config-schema';
import {
  configResourceKey,
  decodeMetadataRecord,
  encodeMetadataRecord,
  isReadOnlyMirror,
  type Acl,
  type ClientQuotaRecord,
  type ConfigResource,
  type MetadataImage,
  type MetadataRecord,
  type ScramCredential,
  type TopicDefinition,
} from '@milena/metadata';
import { isUuid, ZERO_OFFSET, type RemoteLogState, type Uuid } from '@milena/model';

/** No topic has an empty name. A backup uses it for the configs of a topic that sets none. */
export const TOPIC_DEFAULTS = { type: 'TOPIC', name: '' } as const;

/** Returns the configs of a topic that sets none, on a broker with the configuration `server`. */
export function topicDefaults(server: ServerConfig): ReadonlyMap<string, string> {
  const config = resolveTopicConfig(new Map(), server);
  const names = Object.keys(TOPIC_KEYS) as (keyof typeof TOPIC_KEYS)[];
  return new Map(names.map((name) => [name, config.text(name) ?? '']));
}

/**
 * Encodes the metadata that a restore needs, as metadata records. Secrets are included only if `isEncrypted`. `server`
 * is the writer's effective configuration, whose file the restored cluster may not have.
 */
export function* metadataEntries(
  image: MetadataImage,
  server: ServerConfig,
  isEncrypted: boolean,
): Iterable<Uint8Array> {
  for (const [name, value] of topicDefaults(server))
    yield encodeMetadataRecord({
      type: 'ConfigRecord',
      resourceType: TOPIC_DEFAULTS.type,
      resourceName: TOPIC_DEFAULTS.name,
      name,
      value,
    });
  for (const record of backupRecords(image)) if (isEncrypted || !isSecret(record)) yield encodeMetadataRecord(record);
}

/** Not `imageRecords`, which sorts without yielding, and has nodes, znodes and mirror links too. */
function* backupRecords(image: MetadataImage): Iterable<MetadataRecord> {
  for (const [name, featureLevel] of image.features()) yield { type: 'FeatureLevelRecord', name, featureLevel };
  yield { type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: ZERO_OFFSET, nextProducerId: image.nextProducerId };
  // A read-only mirror would be restored as an empty, writable topic, which keeps a new link from mirroring it.
  const mirrors = new Set<string>();
  for (const topic of image.topics()) {
    if (isReadOnlyMirror(image.mirrorTopic(topic.id))) {
      mirrors.add(topic.name);
      continue;
    }
    yield { type: 'TopicRecord', name: topic.name, topicId: topic.id };
    let partitionId = 0;
    for (const state of topic.partitions())
      yield { type: 'PartitionRecord', topicId: topic.id, partitionId: partitionId++, ...state };
  }
  for (const { topicId, partition, state } of image.remoteLogs())
    yield { type: 'RemoteLogRecord', topicId, partitionId: partition, ...state };
  for (const [topicId, name] of image.remoteTombstones) yield { type: 'RemoteTombstoneRecord', topicId, name };
  for (const [topicId, deleted] of image.deletedDefinitions)
    yield { type: 'RemoteTombstoneRecord', topicId, ...deleted };
  for (const resource of image.configuredResources()) {
    if (resource.type === 'BROKER' && resource.name !== '') continue;
    if (resource.type === 'TOPIC' && mirrors.has(resource.name)) continue;
    for (const [name, value] of image.config(resource))
      yield { type: 'ConfigRecord', resourceType: resource.type, resourceName: resource.name, name, value };
  }
  for (const { entity, limits } of image.clientQuotas())
    for (const [key, value] of limits) yield { type: 'ClientQuotaRecord', entity, key, value };
  for (const acl of image.acls.values()) yield { type: 'AccessControlEntryRecord', ...acl };
  for (const credential of image.scramCredentials()) yield { type: 'UserScramCredentialRecord', ...credential };
}

function isSecret(record: MetadataRecord): boolean {
  if (record.type === 'ConfigRecord') return record.resourceType === 'BROKER' && mayBeSecret(record.name);
  return record.type === 'UserScramCredentialRecord';
}

/** A topic in a backup of the metadata. */
export interface BackupTopic {
  readonly name: string;
  readonly id: Uuid;
  partitionCount: number;
  replicationFactor: number;
  /** The highest leader epoch of a partition. */
  leaderEpoch: number;
  /** The remote logs that were committed when the backup was made, by partition index. */
  readonly remoteLogs: Map<number, RemoteLogState>;
}

/** The content of a backup of the metadata. It is untrusted: the controller validates each part when it is restored. */
export class MetadataBackup {
  readonly features = new Map<string, number>();
  readonly topics = new Map<Uuid, BackupTopic>();
  /** The names of deleted topics whose objects the source had not deleted yet, by id. */
  readonly deletedTopics = new Map<Uuid, string>();
  /** The last definitions of the topics that were deleted since the previous recovery point began, by id. */
  readonly deletedDefinitions = new Map<Uuid, TopicDefinition>();
  /** By `configResourceKey`. */
  readonly configs = new Map<string, { readonly resource: ConfigResource; readonly entries: Map<string, string> }>();
  readonly quotas: ClientQuotaRecord[] = [];
  readonly acls: Acl[] = [];
  /** The credentials of each user. */
  readonly users = new Map<string, readonly ScramCredential[]>();
  nextProducerId = 0;

  constructor(readonly isEncrypted: boolean) {}

  config(resource: ConfigResource): ReadonlyMap<string, string> {
    return this.configs.get(configResourceKey(resource))?.entries ?? new Map();
  }

  setConfig(resource: ConfigResource, entries: Map<string, string>): void {
    this.configs.set(configResourceKey(resource), { resource, entries });
  }

  /** Adds an entry of `metadataEntries`. Throws MalformedInput or UnsupportedMetadataRecord. */
  add(entry: Buffer): void {
    const record = decodeMetadataRecord(entry);
    // No broker writes such a backup, so it is an attempt to plant a user.
    if (!this.isEncrypted && isSecret(record)) throw new MalformedInput('it has secrets, but is not encrypted');
    switch (record.type) {
      case 'FeatureLevelRecord':
        return void this.features.set(record.name, record.featureLevel);
      case 'ProducerIdsRecord':
        this.nextProducerId = record.nextProducerId;
        return;
      case 'TopicRecord': {
        const { name, topicId: id } = record;
        if (!isUuid(id)) throw new MalformedInput('it has an invalid topic id');
        const remoteLogs = new Map<number, RemoteLogState>();
        this.topics.set(id, { name, id, partitionCount: 0, replicationFactor: 1, leaderEpoch: 0, remoteLogs });
        return;
      }
      case 'PartitionRecord': {
        const topic = this.#topic(record.topicId);
        if (topic.partitionCount === 0)
          topic.replicationFactor = Math.max(1, record.replicas.length - record.removingReplicas.length);
        topic.partitionCount += 1;
        topic.leaderEpoch = Math.max(topic.leaderEpoch, record.leaderEpoch);
        return;
      }
      case 'RemoteLogRecord':
        return void this.#topic(record.topicId).remoteLogs.set(record.partitionId, record);
      case 'RemoteTombstoneRecord':
        if (record.definition !== undefined) return void this.deletedDefinitions.set(record.topicId, record.definition);
        return void this.deletedTopics.set(record.topicId, record.name);
      case 'ConfigRecord': {
        const resource = { type: record.resourceType, name: record.resourceName };
        const key = configResourceKey(resource);
        const config = this.configs.get(key) ?? { resource, entries: new Map<string, string>() };
        config.entries.set(record.name, record.value ?? '');
        return void this.configs.set(key, config);
      }
      case 'ClientQuotaRecord':
        return void this.quotas.push(record);
      case 'AccessControlEntryRecord':
        return void this.acls.push(record);
      case 'UserScramCredentialRecord':
        return void this.users.set(record.user, [...(this.users.get(record.user) ?? []), record]);
      default:
        throw new UnsupportedFormat(`it has a ${record.type}`);
    }
  }

  #topic(id: Uuid): BackupTopic {
    const topic = this.topics.get(id);
    if (topic === undefined) throw new MalformedInput('it has a partition without a topic');
    return topic;
  }
}
