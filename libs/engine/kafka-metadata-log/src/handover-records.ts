import { MalformedInput } from '@milena/bytes';
import {
  configResourceTypeOnWire,
  leaderRecoveryStateOnWire,
  type ClientRecord,
  type MetadataRecord,
  type PartitionRecord,
  type PartitionState,
} from '@milena/metadata';
import { isSameList, NO_NODE, type Uuid } from '@milena/model';
import { settingRecords } from './handover-settings';
import type { KafkaImage } from './kafka-image';
import { decodeKafkaRecord, encodeKafkaRecord } from './records/kafka-record';

/** Kafka's metadata.version levels that add directories (3.7-IV2) and the ELR (4.0-IV1) to PartitionRecord. */
const DIRECTORIES_LEVEL = 17;
const ELR_LEVEL = 23;

/**
 * Converts Milena's records to encoded Kafka records, and applies them to `image`. Supports TopicRecord,
 * RemoveTopicRecord, PartitionRecord (whose epochs are lower bounds), ConfigRecord, ProducerIdsRecord, and one change of
 * each ACL, quota and SCRAM credential. Topics, partitions, ACLs and producer ids that are already as requested yield no
 * record. Throws MalformedInput for another type, and for a record that Kafka could not replay.
 */
export function handoverRecords(image: KafkaImage, records: readonly MetadataRecord[], newId: () => Uuid): Buffer[] {
  const values: Buffer[] = [];
  const append = (value: Buffer | undefined): void => {
    if (value === undefined) return;
    image.replay(decodeKafkaRecord(value));
    values.push(value);
  };
  // Otherwise the new records would be part of the open transaction, which Kafka aborts.
  if (image.hasOpenTransaction) append(encodeKafkaRecord({ type: 'AbortTransactionRecord', reason: null }, 0));
  const aclIds = { existing: image.settings.aclIds(), newId };
  for (const record of records) {
    if (!isClientRecord(record)) append(kafkaValue(image, record));
    else for (const each of settingRecords(record, aclIds)) append(encodeKafkaRecord(each, 0));
  }
  return values;
}

function isClientRecord(record: MetadataRecord): record is ClientRecord {
  return /^(ClientQuota|(Remove)?(AccessControlEntry|UserScramCredential))Record$/.test(record.type);
}

function kafkaValue(image: KafkaImage, record: MetadataRecord): Buffer | undefined {
  if (record.type === 'PartitionRecord') return partitionRecord(image, record);
  if (record.type === 'TopicRecord') return image.topics.has(record.topicId) ? undefined : encodeKafkaRecord(record, 0);
  if (record.type === 'RemoveTopicRecord')
    return image.topics.has(record.topicId) ? encodeKafkaRecord(record, 0) : undefined;
  if (record.type === 'ConfigRecord') {
    const resourceType = configResourceTypeOnWire.toWire(record.resourceType);
    return encodeKafkaRecord({ ...record, resourceType, value: record.value ?? null }, 0);
  }
  if (record.type !== 'ProducerIdsRecord') throw new MalformedInput(`a ${record.type} cannot be appended`);
  // Kafka's controller fails on a ProducerIdsRecord that does not advance.
  if (record.nextProducerId <= image.nextProducerId) return undefined;
  return encodeKafkaRecord({ ...record, brokerId: NO_NODE, brokerEpoch: -1 }, 0);
}

/** A PartitionRecord replaces the state of a partition. A PartitionChangeRecord could raise the epochs only by one. */
function partitionRecord(image: KafkaImage, given: PartitionRecord): Buffer | undefined {
  const level = image.features.get('metadata.version') ?? 0;
  const version = Number(level >= DIRECTORIES_LEVEL) + Number(level >= ELR_LEVEL);
  const before = image.topics.partition(given.topicId, given.partitionId);
  const after = forKafka(image, given);
  if (before !== undefined && isReached(before, after, version)) return undefined;
  const leaderRecoveryState = leaderRecoveryStateOnWire.toWire(after.leaderRecoveryState);
  const leaderEpoch = Math.max(after.leaderEpoch, (before?.leaderEpoch ?? -1) + 1);
  const partitionEpoch = Math.max(after.partitionEpoch, (before?.partitionEpoch ?? -1) + 1);
  return encodeKafkaRecord({ ...given, ...after, leaderRecoveryState, leaderEpoch, partitionEpoch }, version);
}

function forKafka(image: KafkaImage, given: PartitionRecord): PartitionState {
  const { elr = [], lastKnownElr = [], replicas, leader } = given;
  const name = `partition ${given.partitionId} of topic ${given.topicId}`;
  const isValid =
    [...given.isr, ...elr].every((id) => replicas.includes(id)) && given.directories.length === replicas.length;
  if (!isValid || (leader !== NO_NODE && !given.isr.includes(leader)))
    throw new MalformedInput(`the leader, ISR, ELR or directories of ${name} do not match its replicas`);
  if (image.features.has('eligible.leader.replicas.version')) return { ...given, elr, lastKnownElr };
  // Without the feature, Kafka elects only from the ISR. The members of the ELR have every committed record too.
  const isr = given.isr.length > 0 ? given.isr : elr;
  if (isr.length === 0) throw new MalformedInput(`${name} has no replica that Kafka could elect`);
  return { ...given, isr, elr: [], lastKnownElr: [] };
}

function isReached(before: PartitionState, after: PartitionState, version: number): boolean {
  const lists = ['replicas', 'isr', 'addingReplicas', 'removingReplicas', 'elr', 'lastKnownElr'] as const;
  return (
    before.leaderEpoch >= after.leaderEpoch &&
    before.partitionEpoch >= after.partitionEpoch &&
    before.leader === after.leader &&
    before.leaderRecoveryState === after.leaderRecoveryState &&
    lists.every((list) => isSameList(before[list], after[list])) &&
    (version === 0 || isSameList(before.directories, after.directories))
  );
}
