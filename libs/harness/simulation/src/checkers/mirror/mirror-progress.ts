import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { offset, topicPartitionName, type TopicPartition } from '@milena/model';
import type { MirrorCheckers, WatchedCluster } from './mirror-checkers';

/** The two clusters of a run, and their checkers. */
export interface MirroredClusters {
  readonly source: WatchedCluster;
  readonly mirror: WatchedCluster;
  readonly checkers: MirrorCheckers;
}

/** Returns the partitions of all mirror topics, also of those that have become writable. */
function mirrorPartitionsOf(image: MetadataImage): readonly TopicPartition[] {
  return [...image.mirrorTopics.keys()].flatMap((topicId) => {
    const { name: topic = '', partitionCount = 0 } = image.topicById(topicId) ?? {};
    return Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }));
  });
}

/** Describes something that the read-only mirrors still lack of their idle source; undefined if they have caught up. */
export function findLag(clusters: MirroredClusters): string | undefined {
  const image = clusters.mirror.truth.image;
  const sourceImage = clusters.source.truth.image;
  const [link] = image.mirrorLinks.values();
  for (const { name, id, partitionCount } of sourceImage.topics()) {
    const topic = image.mirrorTopic(image.topicByName(name)?.id ?? '');
    if (name.startsWith('__') || (topic === undefined ? link?.state !== 'active' : !isReadOnlyMirror(topic))) continue;
    if (topic?.sourceTopicId !== id) return `${name} was not mirrored`;
    for (let partition = 0; partition < partitionCount; partition += 1) {
      const lag = findPartitionLag(clusters, { topic: name, partition });
      if (lag !== undefined) return `${topicPartitionName({ topic: name, partition })} ${lag}`;
    }
  }
  const waiting = [...image.mirrorTopics.values()].find(
    (topic) => isReadOnlyMirror(topic) && (topic.state !== 'mirroring' || !sourceImage.topicById(topic.sourceTopicId)),
  );
  return waiting && `${image.topicById(waiting.topicId)?.name} did not leave the state ${waiting.state}`;
}

function findPartitionLag({ source, mirror, checkers }: MirroredClusters, at: TopicPartition): string | undefined {
  const [theirs, ours] = [source, mirror].map((cluster) => replicasOf(cluster, at)[0]);
  const history = checkers.mirrorOf(at);
  if (theirs === undefined || ours === undefined || history === undefined) return 'had no leader';
  const { logStartOffset: start, logEndOffset: end } = theirs;
  if (ours.logEndOffset !== end) return `ended at ${ours.logEndOffset}, not at ${end}`;
  if (ours.logStartOffset < start) return `started at ${ours.logStartOffset}, not at ${start}`;
  const unstable = mirror.brokers.find((broker) => {
    const log = broker.replica(at);
    return log !== undefined && log.lastStableOffset(offset(broker.highWatermark(at) ?? 0)) !== end;
  });
  if (unstable !== undefined) return `had an open transaction on ${unstable.host}`;
  const isSame = history.committed?.original === history.options.source.committed;
  return isSame || ours.logStartOffset === end ? undefined : 'did not commit the last batch of its source';
}

/** Describes a mirror partition whose replicas end at different offsets; undefined if there is none. */
export function findUnequalReplicas(mirror: WatchedCluster): string | undefined {
  for (const at of mirrorPartitionsOf(mirror.truth.image)) {
    const ends = replicasOf(mirror, at).map((log) => log?.logEndOffset);
    if (new Set(ends).size > 1) return `the replicas of ${topicPartitionName(at)} ended at ${ends.join(', ')}`;
  }
  return undefined;
}

/** Returns the logs of a partition, the leader's first. */
function replicasOf({ brokers, truth }: WatchedCluster, at: TopicPartition) {
  const { leader = -1, replicas = [] } = truth.image.topicByName(at.topic)?.partition(at.partition) ?? {};
  return [...new Set([leader, ...replicas])].map((id) => brokers.find(({ nodeId }) => nodeId === id)?.replica(at));
}
