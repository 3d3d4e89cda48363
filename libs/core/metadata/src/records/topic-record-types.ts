import {
  ClearElrRecordSchema,
  PartitionChangeRecordSchema,
  PartitionRecordSchema,
  RemoveTopicRecordSchema,
  TopicRecordSchema,
} from '@milena/proto/metadata/records';
import {
  decodePlainPartition,
  decodePlainPartitionChange,
  encodePlainPartition,
  encodePlainPartitionChange,
} from '../codec/plain-partition-records';
import { recordMessage } from '../codec/record-message';
import { leaderRecoveryStateOnWire } from '../codec/wire-values';
import { configResourceKey } from '../config-resource';
import { isInternalTopic } from '../internal-topics';
import type {
  AnyTopicRecord,
  ClearElrRecord,
  PartitionChangeRecord,
  PartitionRecord,
  RemoveTopicRecord,
  TopicRecord,
} from '../topic-records';
import type { TopicsDelta } from '../topics-delta';
import { noTopics, type TopicsImage } from '../topics-image';
import type { ConfigDraft } from './config-record-types';
import { removeMirrorTopic, type MirrorDraft } from './mirror-record-types';
import type { ProducerParts } from './producer-record-types';
import type { PartTable, RecordTypes } from './record-type';
import { removeRemoteLogs, retainDefinition, type RemoteLogDraft } from './remote-log-record-types';
import { sortedBy } from './sorted-by';

export interface TopicParts {
  topics: TopicsImage;
}

export interface TopicDraft extends ConfigDraft, ProducerParts, RemoteLogDraft, MirrorDraft {
  readonly topics: TopicsDelta;
}

export const TOPIC_RECORD_TYPES: RecordTypes<AnyTopicRecord, TopicDraft> = {
  TopicRecord: {
    id: 2,
    message: recordMessage(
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
    ),
    replay: ({ topics }, record) => topics.createTopic(record),
  },
  PartitionRecord: {
    id: 3,
    message: recordMessage(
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
    ),
    fastPath: { encode: encodePlainPartition, decode: decodePlainPartition },
    replay: ({ topics }, record) => topics.createPartition(record),
  },
  PartitionChangeRecord: {
    id: 5,
    message: recordMessage(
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
        ...(record.leaderEpoch === undefined ? {} : { leaderEpoch: record.leaderEpoch }),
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
        ...(message.leaderEpoch === undefined ? {} : { leaderEpoch: message.leaderEpoch }),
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
    ),
    fastPath: { encode: encodePlainPartitionChange, decode: decodePlainPartitionChange },
    replay: ({ topics }, record) => topics.changePartition(record),
  },
  ClearElrRecord: {
    id: 28,
    message: recordMessage(
      ClearElrRecordSchema,
      ({ topicName = '' }: ClearElrRecord) => ({ topicName }),
      ({ topicName }) => ({ type: 'ClearElrRecord', ...(topicName === '' ? {} : { topicName }) }),
    ),
    replay: ({ topics }, { topicName }) => topics.clearElr(topicName),
  },
  RemoveTopicRecord: {
    id: 9,
    message: recordMessage(
      RemoveTopicRecordSchema,
      ({ topicId }: RemoveTopicRecord) => ({ topicId }),
      ({ topicId }) => ({ type: 'RemoveTopicRecord', topicId }),
    ),
    replay: (draft, { topicId }) => {
      const { name, ...size } = draft.topics.removeTopic(topicId);
      const key = configResourceKey({ type: 'TOPIC', name });
      retainDefinition(draft, { id: topicId, name }, { ...size, configs: draft.configs.get(key)?.entries });
      draft.configs = draft.configs.delete(key);
      draft.changedConfigs.delete(key);
      removeRemoteLogs(draft, { id: topicId, name });
      removeMirrorTopic(draft, topicId);
      draft.producers = { ...draft.producers, deletedTopics: draft.producers.deletedTopics.with(name) };
    },
  },
};

export const TOPIC_PARTS: PartTable<TopicParts, AnyTopicRecord> = {
  topics: {
    empty: noTopics(),
    *snapshot(topics) {
      for (const topic of sortedBy(topics.all(), ({ name }) => name)) {
        const record = { type: 'TopicRecord', name: topic.name, topicId: topic.id } as const;
        yield topic.hasLegacyKeyHash ? { ...record, hasLegacyKeyHash: true } : record;
        let partitionId = 0;
        for (const state of topic.partitions()) {
          yield { type: 'PartitionRecord', topicId: topic.id, partitionId: partitionId++, ...state };
        }
      }
    },
  },
};
