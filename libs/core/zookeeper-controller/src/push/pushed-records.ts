import {
  brokerRecord,
  imageRecords,
  type ConfigRecord,
  type ConfigResource,
  type MetadataImage,
  type MetadataRecord,
  type PartitionState,
  type ResourceConfig,
} from '@milena/metadata';
import type { ImageChange } from '../write/change-writes';
import type { PushedRecord, PushRoute, PushType } from './push-request';

/** A pushed record and the type of request that carries it. */
export interface SortedRecord {
  readonly type: PushType;
  readonly record: PushedRecord;
}

/** Yields the records of a full image, for a broker that has no current metadata. */
export function* fullImageRecords(image: MetadataImage, { brokerId }: PushRoute): Iterable<SortedRecord> {
  for (const record of imageRecords(image)) {
    if (record.type === 'PartitionRecord') yield { type: partitionPush(brokerId, record), record };
    else if (isForBrokers(record)) yield { type: 'UpdateMetadata', record };
  }
}

function isForBrokers(record: MetadataRecord): record is PushedRecord {
  return [
    'RegisterBrokerRecord',
    'FeatureLevelRecord',
    'TopicRecord',
    'ConfigRecord',
    'ClientQuotaRecord',
    'UserScramCredentialRecord',
    'AccessControlEntryRecord',
  ].includes(record.type);
}

/**
 * Yields the records of a delta, for a broker that has its base image. There are never more of them than the controller
 * generated, so they fit into the offset range of the change.
 */
export function* changedRecords(change: ImageChange, { brokerId }: PushRoute): Iterable<SortedRecord> {
  yield* topicChanges(change, brokerId);
  for (const record of clusterChanges(change)) yield { type: 'UpdateMetadata', record };
  for (const record of change.delta.clientRecords) yield { type: 'UpdateMetadata', record };
}

function* topicChanges({ delta, image }: ImageChange, brokerId: number): Iterable<SortedRecord> {
  for (const topicId of delta.deletedTopics.keys()) {
    const states = delta.base.topicById(topicId)?.partitions() ?? [];
    const isHosted = [...states].some(({ replicas }) => replicas.includes(brokerId));
    yield { type: isHosted ? 'StopReplica' : 'UpdateMetadata', record: { type: 'RemoveTopicRecord', topicId } };
  }
  for (const [topicId, partitions] of delta.changedTopics) {
    const before = delta.base.topicById(topicId);
    const after = image.topicById(topicId);
    if (after === undefined) continue;
    if (before === undefined) {
      yield { type: 'UpdateMetadata', record: { type: 'TopicRecord', topicId, name: after.name } };
    }
    for (const partitionId of partitions) {
      const state = after.partition(partitionId);
      if (state === undefined) continue;
      const record = { type: 'PartitionRecord', topicId, partitionId, ...state } as const;
      yield { type: partitionPush(brokerId, state, before?.partition(partitionId)), record };
    }
  }
}

function partitionPush(
  brokerId: number,
  after: Pick<PartitionState, 'replicas'>,
  before?: Pick<PartitionState, 'replicas'>,
): PushType {
  if (after.replicas.includes(brokerId)) return 'LeaderAndIsr';
  return before?.replicas.includes(brokerId) === true ? 'StopReplica' : 'UpdateMetadata';
}

function* clusterChanges({ delta, image }: ImageChange): Iterable<PushedRecord> {
  for (const brokerId of delta.changedBrokers) {
    const before = delta.base.broker(brokerId);
    const after = image.broker(brokerId);
    if (after !== undefined) yield brokerRecord(after);
    else if (before !== undefined) yield { type: 'UnregisterBrokerRecord', brokerId, brokerEpoch: before.epoch };
  }
  if (delta.hasChanged('features')) {
    for (const name of new Set([...delta.base.features(), ...image.features()].map(([each]) => each))) {
      const featureLevel = image.featureLevel(name);
      if (featureLevel !== delta.base.featureLevel(name)) yield { type: 'FeatureLevelRecord', name, featureLevel };
    }
  }
  yield* configChanges({ delta, image });
}

function* configChanges({ delta, image }: ImageChange): Iterable<ConfigRecord> {
  for (const resource of delta.changedConfigs) {
    const record = { type: 'ConfigRecord', resourceType: resource.type, resourceName: resource.name } as const;
    const before = configBefore(delta.base, image, resource);
    const after = image.config(resource);
    for (const name of before.keys()) if (!after.has(name)) yield { ...record, name };
    for (const [name, value] of after) if (before.get(name) !== value) yield { ...record, name, value };
  }
}

/**
 * Returns a resource's config before the change. Deleting a topic deletes its config, so a re-created topic had none.
 */
function configBefore(base: MetadataImage, image: MetadataImage, resource: ConfigResource): ResourceConfig {
  const { type, name } = resource;
  const isOther = type === 'TOPIC' && base.topicByName(name)?.id !== image.topicByName(name)?.id;
  return isOther ? new Map() : base.config(resource);
}
