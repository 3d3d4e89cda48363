import { isKafkaTopicKey, topicKey } from '@milena/config-schema';
import {
  isReadOnlyMirror,
  isTieredTopic,
  type MetadataImage,
  type MetadataRecord,
  type TopicImage,
} from '@milena/metadata';
import { hasRemoteRecords, ZERO_OFFSET } from '@milena/model';
import { lostFeatures } from './lost-features';
import { completeReplicas, returnedPartition } from './returned-partition';
import { returnedSettings } from './returned-settings';
import type { UndoPlan, UndoSources } from './undo-plan';

/** Plans an undo. Once the records are applied to Kafka's metadata, a second plan has no records. */
export function planUndo(sources: UndoSources): UndoPlan {
  const { milena, kafka, adopted, brokerIds } = sources;
  const settings = returnedSettings(sources);
  const records = [...settings.records];
  const blockers = [...settings.blockers];
  // Deletions come first, because a topic may have been created again under the same name.
  for (const { id, name } of kafka.topics()) {
    if (milena.topicById(id) !== undefined) continue;
    if (adopted.topicById(id) !== undefined) records.push({ type: 'RemoveTopicRecord', topicId: id });
    else blockers.push(`topic '${name}' was created in Kafka after the adoption; remove it from Kafka's metadata`);
  }
  for (const topic of milena.topics()) {
    for (const record of topicRecords(topic, kafka)) records.push(record);
    for (const record of configRecords(topic, { milena, kafka })) records.push(record);
    for (const blocker of partitionBlockers(topic, brokerIds)) blockers.push(blocker);
    if (isReadOnlyMirror(milena.mirrorTopic(topic.id)))
      blockers.push(
        `topic '${topic.name}' is a read-only mirror, which Kafka does not support; start Milena, and promote it, fail it over or delete it`,
      );
    if (usesRemoteLog(topic, milena))
      blockers.push(
        `topic '${topic.name}' is tiered, and Kafka cannot read Milena's objects; start Milena, and copy the topic to one that is not tiered, or disable its tiering`,
      );
  }
  const { nextProducerId } = milena;
  if (nextProducerId > kafka.nextProducerId) {
    records.push({ type: 'ProducerIdsRecord', brokerId: brokerIds[0] ?? 0, brokerEpoch: ZERO_OFFSET, nextProducerId });
  }
  return { records, lost: [...settings.lost, ...lostFeatures(milena, adopted)], blockers };
}

function* topicRecords(topic: TopicImage, kafka: MetadataImage): Iterable<MetadataRecord> {
  const { id: topicId, name } = topic;
  if (kafka.topicById(topicId) === undefined) yield { type: 'TopicRecord', name, topicId };
  for (const [partitionId, state] of [...topic.partitions()].entries()) {
    const returned = returnedPartition(state, kafka.partition(topicId, partitionId));
    if (returned !== undefined) yield { type: 'PartitionRecord', topicId, partitionId, ...returned };
  }
}

/** Topic configs go back because a stale `retention.ms` or `cleanup.policy` would make Kafka delete records. */
function* configRecords(
  topic: TopicImage,
  { milena, kafka }: Pick<UndoSources, 'milena' | 'kafka'>,
): Iterable<MetadataRecord> {
  const resource = { type: 'TOPIC', name: topic.name } as const;
  const now = milena.config(resource);
  const before = kafka.topicById(topic.id) === undefined ? new Map<string, string>() : kafka.config(resource);
  const record = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: topic.name } as const;
  for (const [name, value] of now) {
    // Kafka would reject every later change of a topic with a key that it does not know.
    if (before.get(name) !== value && (isKafkaTopicKey(name) || before.has(name))) yield { ...record, name, value };
  }
  // A key that Milena does not know was left out by the adoption, not removed by an operator.
  for (const name of before.keys()) if (!now.has(name) && topicKey(name) !== undefined) yield { ...record, name };
}

/** After tiering is disabled, the log start offsets are wrong for Kafka until the leaders have emptied the remote logs. */
function usesRemoteLog({ id, name, partitionCount }: TopicImage, milena: MetadataImage): boolean {
  const states = Array.from({ length: partitionCount }, (_, index) => milena.remoteLog(id, index));
  return isTieredTopic(milena, name) || states.some(hasRemoteRecords);
}

function* partitionBlockers(topic: TopicImage, brokerIds: readonly number[]): Iterable<string> {
  for (const [index, state] of [...topic.partitions()].entries()) {
    const partition = `partition ${topic.name}-${index}`;
    const added = state.replicas.find((id) => !brokerIds.includes(id));
    if (added !== undefined) {
      yield `${partition} has a replica on broker ${added}, which was not adopted from Kafka; start Milena and move it`;
    }
    if (state.addingReplicas.length + state.removingReplicas.length > 0) {
      yield `${partition} is being reassigned; start Milena and finish or cancel the reassignment`;
    }
    if (completeReplicas(state).length === 0) {
      yield `${partition} has no replica that is known to be complete; start Milena and wait until it has a leader`;
    }
  }
}
