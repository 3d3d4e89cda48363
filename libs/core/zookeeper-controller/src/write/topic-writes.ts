import type { PartitionState, ResourceConfig, TopicImage } from '@milena/metadata';
import { configBody, partitionStateBody, topicBody, type TransactionStep } from '@milena/zookeeper';
import { configPath, deletionPath, partitionPath, partitionsPath, statePath, topicPath } from '../kafka-paths';
import { creation, deletion, update, type WriteContext, type WriteGroup } from './write-group';

/** A partition and the state to write for it. */
export interface WrittenPartition {
  readonly topic: string;
  readonly partition: number;
  readonly state: PartitionState;
}

/** Encodes the data of `/brokers/topics/<topic>`. */
export function topicData(topic: TopicImage): Buffer {
  return topicBody({ topicId: topic.id, assignment: [...topic.partitions()] });
}

/**
 * Yields the writes that create a topic: the assignment first, then each partition. After a crash, the next controller
 * can create the missing partition states from the assignment.
 */
export function* topicCreation(topic: TopicImage, config: ResourceConfig, context: WriteContext): Iterable<WriteGroup> {
  const { name } = topic;
  yield [
    creation(configPath({ type: 'TOPIC', name }), configBody(config), context),
    creation(topicPath(name), topicData(topic), context),
    creation(partitionsPath(name), undefined, context),
  ];
  for (const [partition, state] of [...topic.partitions()].entries()) {
    yield partitionCreation({ topic: name, partition, state }, context);
  }
}

/** Returns the writes that create the znodes of a partition. */
export function partitionCreation(written: WrittenPartition, context: WriteContext): WriteGroup {
  const { topic, partition, state } = written;
  const data = partitionStateBody(state, context.controllerEpoch);
  return [
    creation(partitionPath(topic, partition), undefined, context),
    creation(statePath(topic, partition), data, context),
    ...stateUpdates(written, 0, context),
  ];
}

/**
 * Returns the writes that update a partition state znode from version `from`. There is one write per partition epoch
 * increment, because the znode version is the partition epoch.
 */
export function stateUpdates(
  { topic, partition, state }: WrittenPartition,
  from: number,
  { controllerEpoch }: WriteContext,
): readonly TransactionStep[] {
  const data = partitionStateBody(state, controllerEpoch);
  const path = statePath(topic, partition);
  return Array.from({ length: state.partitionEpoch - from }, (_, step) => update(path, data, from + step));
}

/**
 * Yields the writes that delete a topic. The deletion marker is created first and removed last, so the next controller
 * finishes an interrupted deletion, as it does for a marker from a legacy admin tool.
 */
export function* topicDeletion({ name, partitionCount }: TopicImage, context: WriteContext): Iterable<WriteGroup> {
  yield [creation(deletionPath(name), undefined, context)];
  for (let partition = 0; partition < partitionCount; partition++) {
    yield [deletion(statePath(name, partition)), deletion(partitionPath(name, partition))];
  }
  const others = [partitionsPath(name), topicPath(name), configPath({ type: 'TOPIC', name }), deletionPath(name)];
  yield others.map(deletion);
}
