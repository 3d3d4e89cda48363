import type { Plain } from '@milena/cluster-protocol';
import { compareTopicPartitions, NO_EPOCH, NO_NODE, offset, type Offset, type TopicPartition } from '@milena/model';
import type { EpochStart, ReplicaLog } from '@milena/proto/broker/broker_admin';
import type { HostedPartitions } from './partition/hosted-partitions';
import type { Partition } from './partition/partition';

const EPOCH_STARTS_MAX = 16;

/** Read-only view of this broker's replica logs, for the admin API. */
export interface ReplicaLogs {
  /** Returns up to `limit` logs, sorted by topic and partition, starting after `after`. */
  list(after: TopicPartition | undefined, limit: number): readonly Plain<ReplicaLog>[];
  /** Returns the number of logs. */
  count(): number;
  /** Returns the state of one log with its latest leader epochs, or undefined if this broker has no such replica. */
  find(topicPartition: TopicPartition): Plain<ReplicaLog> | undefined;
}

export function createReplicaLogs(hosted: HostedPartitions): ReplicaLogs {
  return {
    list(after, limit) {
      const found = [...hosted.all()].filter(
        ({ topicPartition }) => after === undefined || compareTopicPartitions(topicPartition, after) > 0,
      );
      found.sort((left, right) => compareTopicPartitions(left.topicPartition, right.topicPartition));
      return found.slice(0, limit).map(logOf);
    },
    count: () => [...hosted.all()].length,
    find(topicPartition) {
      const lookup = hosted.find(topicPartition, undefined);
      return lookup.found ? { ...logOf(lookup.partition), epochStarts: epochStartsOf(lookup.partition) } : undefined;
    },
  };
}

/** The controller compares the logs of a partition without a leader, and must not go by a batch whose epoch is in doubt. */
function endOf({ log, leader }: Partition): Offset {
  return leader.leaderId === NO_NODE ? log.confirmedEndOffset : log.logEndOffset;
}

function logOf(partition: Partition): Plain<ReplicaLog> {
  const { topicPartition, log, highWatermark, leaderState, tiering } = partition;
  const { logStartOffset, sizeInBytes: sizeBytes } = log;
  const logEndOffset = endOf(partition);
  // Not the log's latest epoch: a leader starts an epoch before it has a record in it.
  const lastEpoch =
    logEndOffset <= logStartOffset && logEndOffset < log.logEndOffset
      ? NO_EPOCH
      : log.epochAt(offset(Math.max(logStartOffset, logEndOffset - 1)));
  const isLeader = leaderState !== undefined;
  const copyBytes = isLeader ? tiering.newReplicaBytes : undefined;
  return {
    topicPartition,
    logStartOffset,
    logEndOffset,
    highWatermark,
    sizeBytes,
    isLeader,
    lastEpoch,
    epochStarts: [],
    ...(partition.catchUpOffset !== undefined && { isHighWatermarkStale: true }),
    ...(copyBytes !== undefined && { copyBytes }),
  };
}

function epochStartsOf(partition: Partition): readonly Plain<EpochStart>[] {
  const { log } = partition;
  const starts: Plain<EpochStart>[] = [];
  for (let end = endOf(partition); end > log.logStartOffset && starts.length < EPOCH_STARTS_MAX;) {
    const epoch = log.epochAt(offset(end - 1));
    if (epoch < 0) break;
    end = offset(Math.max(log.logStartOffset, log.endOffsetForEpoch(epoch - 1).endOffset));
    starts.push({ epoch, startOffset: end });
  }
  return starts;
}
