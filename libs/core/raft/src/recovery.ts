import { compareLogEnds, type ErrorName, type OffsetAndEpoch } from '@milena/model';

/**
 * The error for a replica whose log has records that a quorum recovery left out. Kafka has no error for that, and Raft
 * uses this one for nothing else.
 */
export const AHEAD_OF_RECOVERY = 'INCONSISTENT_VOTER_SET' satisfies ErrorName;

/** A run of `milena quorum recover`, which replaced the log by a snapshot with a new voter set (decision 24). */
export interface QuorumRecovery {
  /** The first epoch of the recovered quorum. */
  readonly epoch: number;
  /** End offset and last epoch of the log from which the quorum was recovered. */
  readonly sourceEnd: OffsetAndEpoch;
}

/**
 * Whether a log that ends at `end` may have committed records that one of the recoveries left out. A log that is not
 * more up to date than a recovery's source has no committed record that the source lacks (Raft section 5.4.1).
 */
export function isAheadOfRecovery(recoveries: readonly QuorumRecovery[], end: OffsetAndEpoch): boolean {
  return recoveries.some(({ epoch, sourceEnd }) => end.epoch < epoch && compareLogEnds(end, sourceEnd) > 0);
}

/** Whether a recovery has replaced the quorum that elected the leader of `leaderEpoch`. */
export function isBeforeRecovery(recoveries: readonly QuorumRecovery[], leaderEpoch: number): boolean {
  return recoveries.some(({ epoch }) => leaderEpoch < epoch);
}
