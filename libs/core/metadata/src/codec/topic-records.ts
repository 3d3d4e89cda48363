import {
  ClearElrRecordSchema,
  PartitionChangeRecordSchema,
  PartitionRecordSchema,
  RemoveTopicRecordSchema,
  TopicRecordSchema,
} from '@milena/proto';
import { isInternalTopic } from '../internal-topics';
import type {
  ClearElrRecord,
  PartitionChangeRecord,
  PartitionRecord,
  RemoveTopicRecord,
  TopicRecord,
} from '../metadata-record';
import { recordMessage, type EmbeddableRecordMessage, type RecordMessage } from './record-message';
import { leaderRecoveryStateOnWire } from './wire-values';

/** Protobuf codec of TopicRecord. */
export const topicMessage: EmbeddableRecordMessage<TopicRecord, typeof TopicRecordSchema> = recordMessage(
  TopicRecordSchema,
  ({ name, topicId, hasLegacyKeyHash }: TopicRecord) => ({
    name,
    topicId,
    hasKafkaKeyHash: isInternalTopic(name) && hasLegacyKeyHash !== true,
  }),
  ({ name, topicId, hasKafkaKeyHash }) => {
    const record = { type: 'TopicRecord', name, topicId } as const;
    return isInternalTopic(name) && !hasKafkaKeyHash ? { ...record, hasLegacyKeyHash: true } : record;
  },
);

/** Protobuf codec of RemoveTopicRecord. */
export const removeTopicMessage: EmbeddableRecordMessage<RemoveTopicRecord, typeof RemoveTopicRecordSchema> =
  recordMessage(
    RemoveTopicRecordSchema,
    ({ topicId }: RemoveTopicRecord) => ({ topicId }),
    ({ topicId }) => ({ type: 'RemoveTopicRecord', topicId }),
  );

/** Protobuf codec of PartitionRecord, using the generated code. */
export const partitionMessage: EmbeddableRecordMessage<PartitionRecord, typeof PartitionRecordSchema> = recordMessage(
  PartitionRecordSchema,
  (record: PartitionRecord) => ({
    topicId: record.topicId,
    partitionId: record.partitionId,
    replicas: [...record.replicas],
    isr: [...record.isr],
    addingReplicas: [...record.addingReplicas],
    removingReplicas: [...record.removingReplicas],
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    leaderRecoveryState: leaderRecoveryStateOnWire.toWire(record.leaderRecoveryState),
    directories: [...record.directories],
    eligibleLeaderReplicas: [...(record.elr ?? [])],
    lastKnownElr: [...(record.lastKnownElr ?? [])],
  }),
  ({ eligibleLeaderReplicas, lastKnownElr, ...message }) => ({
    type: 'PartitionRecord',
    topicId: message.topicId,
    partitionId: message.partitionId,
    replicas: message.replicas,
    isr: message.isr,
    addingReplicas: message.addingReplicas,
    removingReplicas: message.removingReplicas,
    leader: message.leader,
    leaderEpoch: message.leaderEpoch,
    partitionEpoch: message.partitionEpoch,
    leaderRecoveryState: leaderRecoveryStateOnWire.fromWire(message.leaderRecoveryState),
    directories: message.directories,
    ...(eligibleLeaderReplicas.length > 0 && { elr: eligibleLeaderReplicas }),
    ...(lastKnownElr.length > 0 && { lastKnownElr }),
  }),
);

/** Protobuf codec of PartitionChangeRecord, using the generated code. */
export const partitionChangeMessage: RecordMessage<PartitionChangeRecord> = recordMessage(
  PartitionChangeRecordSchema,
  ({
    isr,
    leader,
    replicas,
    addingReplicas,
    removingReplicas,
    directories,
    elr,
    lastKnownElr,
    ...record
  }: PartitionChangeRecord) => ({
    topicId: record.topicId,
    partitionId: record.partitionId,
    ...(isr && { isr: { ids: [...isr] } }),
    ...(leader === undefined ? {} : { leader }),
    ...(replicas && { replicas: { ids: [...replicas] } }),
    ...(addingReplicas && { addingReplicas: { ids: [...addingReplicas] } }),
    ...(removingReplicas && { removingReplicas: { ids: [...removingReplicas] } }),
    ...(record.leaderRecoveryState && {
      leaderRecoveryState: leaderRecoveryStateOnWire.toWire(record.leaderRecoveryState),
    }),
    ...(directories && { directories: { ids: [...directories] } }),
    ...(elr && { eligibleLeaderReplicas: { ids: [...elr] } }),
    ...(lastKnownElr && { lastKnownElr: { ids: [...lastKnownElr] } }),
  }),
  ({ isr, leader, replicas, addingReplicas, removingReplicas, leaderRecoveryState, directories, ...message }) => ({
    type: 'PartitionChangeRecord',
    topicId: message.topicId,
    partitionId: message.partitionId,
    ...(isr && { isr: isr.ids }),
    ...(leader === undefined ? {} : { leader }),
    ...(replicas && { replicas: replicas.ids }),
    ...(addingReplicas && { addingReplicas: addingReplicas.ids }),
    ...(removingReplicas && { removingReplicas: removingReplicas.ids }),
    ...(leaderRecoveryState === undefined
      ? {}
      : { leaderRecoveryState: leaderRecoveryStateOnWire.fromWire(leaderRecoveryState) }),
    ...(directories && { directories: directories.ids }),
    ...(message.eligibleLeaderReplicas && { elr: message.eligibleLeaderReplicas.ids }),
    ...(message.lastKnownElr && { lastKnownElr: message.lastKnownElr.ids }),
  }),
);

/** Protobuf codec of ClearElrRecord. */
export const clearElrMessage: RecordMessage<ClearElrRecord> = recordMessage(
  ClearElrRecordSchema,
  ({ topicName = '' }: ClearElrRecord) => ({ topicName }),
  ({ topicName }) => ({ type: 'ClearElrRecord', ...(topicName === '' ? {} : { topicName }) }),
);
