import type { ReplicaLogState } from '@milena/cluster-protocol';
import { offset, type Offset, type TopicPartition } from '@milena/model';
import type { HostedPartitions } from './partition/hosted-partitions';
import type { Partition } from './partition/partition';

const EPOCH_STARTS_MAX = 16;

/** The logs of the replicas on this broker, for administrators. */
export interface ReplicaLogs {
  /** By topic and partition, behind `after`; at most `limit`. */
  list(after: TopicPartition | undefined, limit: number): readonly ReplicaLogState[];
  /** Undefined when there is no such replica here. */
  find(topicPartition: TopicPartition): ReplicaLogState | undefined;
}

/** What the replicas of a broker say of their logs. */
export function createReplicaLogs(hosted: HostedPartitions): ReplicaLogs {
  const stateOf = (partition: Partition): ReplicaLogState => ({
    ...logOf(partition),
    isWhole: partition.isWhole,
  });
  return {
    list(after, limit) {
      const found = [...hosted.all()].filter(
        ({ topicPartition }) => after === undefined || compare(topicPartition, after) > 0,
      );
      found.sort((left, right) => compare(left.topicPartition, right.topicPartition));
      return found.slice(0, limit).map(stateOf);
    },
    find(topicPartition) {
      const lookup = hosted.find(topicPartition, undefined);
      return lookup.found ? { ...stateOf(lookup.partition), epochStarts: epochStartsOf(lookup.partition) } : undefined;
    },
  };
}

function logOf({ topicPartition, log, highWatermark, leaderState }: Partition): ReplicaLogState {
  const { logStartOffset, logEndOffset, sizeInBytes } = log;
  // Not the latest epoch: a leader begins one before it has a record of it.
  const lastEpoch = log.epochAt(offset(Math.max(logStartOffset, logEndOffset - 1)));
  const isLeader = leaderState !== undefined;
  return { topicPartition, logStartOffset, logEndOffset, highWatermark, sizeInBytes, isLeader, lastEpoch };
}

function epochStartsOf({ log }: Partition): NonNullable<ReplicaLogState['epochStarts']> {
  const starts: { epoch: number; startOffset: Offset }[] = [];
  for (let end = log.logEndOffset; end > log.logStartOffset && starts.length < EPOCH_STARTS_MAX;) {
    const epoch = log.epochAt(offset(end - 1));
    if (epoch < 0) break;
    end = offset(Math.max(log.logStartOffset, log.endOffsetForEpoch(epoch - 1).endOffset));
    starts.push({ epoch, startOffset: end });
  }
  return starts;
}

/** The order of lists: by topic, then by partition. */
export function compare(left: TopicPartition, right: TopicPartition): number {
  if (left.topic !== right.topic) return left.topic < right.topic ? -1 : 1;
  return left.partition - right.partition;
}
