import { unlessMalformed } from '@milena/bytes';
import type { MetadataImage, PartitionState, TopicImage } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { partitionStateBody, readPartitionStateBody, readTopicBody, topicBody } from '@milena/zookeeper';
import {
  deletionPath,
  DELETIONS_PATH,
  partitionPath,
  partitionsPath,
  statePath,
  topicPath,
  TOPICS_PATH,
} from '../kafka-paths';
import type { ClusterZnodes, FoundZnode } from '../load/cluster-znodes';
import { stateUpdates, topicData, type WrittenPartition } from '../write/topic-writes';
import { creation, deletion, update, type WriteContext, type WriteGroup } from '../write/write-group';

/** Most writes of one state znode in one multi. After a long outage, a partition may be any number of epochs ahead. */
const EPOCHS_PER_GROUP = 500;

/**
 * Yields the writes that delete the topics which the image lacks, or has re-created under the same name. A deletion
 * marker that a tool left for a topic of the image is dropped: during a migration, only the quorum deletes topics.
 */
export function* staleTopicDeletions(
  image: MetadataImage,
  found: ClusterZnodes,
  context: WriteContext,
): Iterable<WriteGroup> {
  for (const name of new Set([...found.children(TOPICS_PATH), ...found.children(DELETIONS_PATH)])) {
    const marker = deletionPath(name);
    const isStale = isStaleTopic(name, image.topicByName(name), found);
    if (isStale && !found.has(marker)) yield [creation(marker, undefined, context)];
    if (isStale) for (const path of found.subtree(topicPath(name))) yield [deletion(path)];
    if (isStale || found.has(marker)) yield [deletion(marker)];
  }
}

/** A topic znode that is corrupt or has no id (before Kafka 2.8) counts as the image's topic, and is overwritten. */
function isStaleTopic(name: string, topic: TopicImage | undefined, found: ClusterZnodes): boolean {
  const storedId = unlessMalformed(() => readTopicBody(found.find(topicPath(name))?.data).topicId);
  if (topic === undefined) return true;
  return storedId === undefined ? found.has(deletionPath(name)) : storedId !== topic.id;
}

/**
 * Yields the writes that bring a topic up to date, after `staleTopicDeletions`. As in `changeWrites`, existing states
 * are written before the assignment, and new partitions after it.
 */
export function* topicSync(topic: TopicImage, cluster: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const { name, partitionCount } = topic;
  const isDeleted = isStaleTopic(name, topic, cluster);
  const find = (path: string): FoundZnode | undefined => (isDeleted ? undefined : cluster.find(path));
  const missing: WrittenPartition[] = [];
  for (const [partition, state] of [...topic.partitions()].entries()) {
    const written = { topic: name, partition, state };
    const znode = find(statePath(name, partition));
    if (znode === undefined) missing.push(written);
    else if (znode.stat.version < state.partitionEpoch) yield* stateWrites([], written, znode.stat.version, context);
    // The version of a znode cannot be lowered, or retained by a write.
    else if (!holdsState(znode, state))
      yield* stateWrites([deletion(znode.path), stateCreation(written, context)], written, 0, context);
  }
  const stored = find(topicPath(name));
  const data = topicData(topic);
  if (stored === undefined) yield [creation(topicPath(name), data, context)];
  else if (unlessMalformed(() => topicBody(readTopicBody(stored.data)).equals(data)) !== true)
    yield [update(stored.path, data)];
  if (find(partitionsPath(name)) === undefined) yield [creation(partitionsPath(name), undefined, context)];
  for (const written of missing) {
    const parent = partitionPath(name, written.partition);
    const parents = find(parent) === undefined ? [creation(parent, undefined, context)] : [];
    yield* stateWrites([...parents, stateCreation(written, context)], written, 0, context);
  }
  for (const child of isDeleted ? [] : cluster.children(partitionsPath(name))) {
    if (Number(child) < partitionCount) continue;
    for (const path of cluster.subtree(`${partitionsPath(name)}/${child}`)) yield [deletion(path)];
  }
}

/** Whether a state znode loads as `state`. Loading drops a leader that is offline, and ISR members that are not replicas. */
function holdsState({ data, stat }: FoundZnode, state: PartitionState): boolean {
  const stored = unlessMalformed(() => readPartitionStateBody(data));
  return (
    stat.version === state.partitionEpoch &&
    stored?.leaderEpoch === state.leaderEpoch &&
    stored.leaderRecoveryState === state.leaderRecoveryState &&
    (stored.leader === state.leader || state.leader === NO_NODE) &&
    stored.isr.filter((id) => state.replicas.includes(id)).join() === state.isr.join()
  );
}

function stateCreation({ topic, partition, state }: WrittenPartition, context: WriteContext): WriteGroup[number] {
  return creation(statePath(topic, partition), partitionStateBody(state, context.controllerEpoch), context);
}

/** Yields `first`, and then the updates that raise the version of a state znode from `from` to the partition epoch. */
function* stateWrites(
  first: WriteGroup,
  written: WrittenPartition,
  from: number,
  context: WriteContext,
): Iterable<WriteGroup> {
  const updates = stateUpdates(written, from, context);
  yield [...first, ...updates.slice(0, EPOCHS_PER_GROUP)];
  for (let start = EPOCHS_PER_GROUP; start < updates.length; start += EPOCHS_PER_GROUP)
    yield updates.slice(start, start + EPOCHS_PER_GROUP);
}
