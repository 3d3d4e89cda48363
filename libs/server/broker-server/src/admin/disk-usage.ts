import type { Plain } from '@milena/cluster-protocol';
import type { LogDirectory, StrayDirectory, TopicSize } from '@milena/proto/broker/broker_state';
import type { LogDirectories, ReplicaLogs } from '@milena/replica-manager';

/** Maximum number of stray directories in one response, which keeps it within the size limit of a gRPC message. */
const STRAYS_MAX = 10_000;

/** Returns the stray directories that fit in a response, the largest first. */
export function largestStrays(strays: readonly Plain<StrayDirectory>[]): readonly Plain<StrayDirectory>[] {
  return strays.toSorted((left, right) => right.sizeBytes - left.sizeBytes).slice(0, STRAYS_MAX);
}

/** Summarizes the log directories and the stray directories for the cluster's health report. */
export function diskHealth(directories: Pick<LogDirectories, 'condition'>, strays: readonly Plain<StrayDirectory>[]) {
  const { isAnyFull, offlineCount, stalled } = directories.condition();
  return {
    hasFullLogDirectory: isAnyFull,
    offlineLogDirectoryCount: offlineCount,
    stalledLogDirectories: stalled.map(({ id, path }) => ({ id, path })),
    strayDirectoryCount: strays.length,
    strayBytes: strays.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  };
}

/** Returns the state and the space of every log directory. */
export function logDirectoryUsage(directories: Pick<LogDirectories, 'describe'>): readonly Plain<LogDirectory>[] {
  return directories.describe().map(({ path, space, isCordoned, isStalled, replicas }) => ({
    path,
    offline: space === undefined,
    cordoned: isCordoned === true,
    stalled: isStalled === true,
    ...(space !== undefined && Number.isInteger(space.totalBytes + space.freeBytes) && space),
    sizeBytes: replicas.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0),
    replicaCount: replicas.length,
  }));
}

/** Sums the replica logs of each of `topics`, or of all topics if the list is empty. */
export function topicSizes(logs: ReplicaLogs, topics: readonly string[]): readonly Plain<TopicSize>[] {
  const wanted = new Set(topics);
  const sizes = new Map<string, Plain<TopicSize>>();
  for (const { topicPartition, sizeBytes, isLeader } of logs.list(undefined, Infinity)) {
    const { topic } = topicPartition;
    if (wanted.size > 0 && !wanted.has(topic)) continue;
    const { replicaBytes = 0, leaderBytes = 0, leaderCount = 0 } = sizes.get(topic) ?? {};
    sizes.set(topic, {
      topic,
      replicaBytes: replicaBytes + sizeBytes,
      leaderBytes: leaderBytes + (isLeader ? sizeBytes : 0),
      leaderCount: leaderCount + (isLeader ? 1 : 0),
    });
  }
  return [...sizes.values()];
}
