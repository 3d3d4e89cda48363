import { epochHistory } from './epoch-history';
import type { EpochEndResult, EpochEndQuery } from './offset-query';
import type { Partition } from './partition';

/**
 * Handles OffsetForLeaderEpoch for one partition: returns the end offset of `query.leaderEpoch` in the leader's log.
 */
export function epochEnd(partition: Partition, query: EpochEndQuery): EpochEndResult {
  const { topicPartition } = query;
  const error = partition.leaderError(query.currentLeaderEpoch);
  if (error !== undefined) {
    return { topicPartition, error, leaderEpoch: -1, endOffset: -1, currentLeader: partition.leader };
  }
  const { epoch, endOffset } = epochHistory(partition).endOffsetForEpoch(query.leaderEpoch);
  return { topicPartition, error: 'NONE', leaderEpoch: epoch, endOffset };
}
