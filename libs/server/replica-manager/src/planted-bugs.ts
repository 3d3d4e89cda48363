import type { PlantedBugs as InSyncSetBugs } from '@milena/replication';

/** Faults a simulator may plant. Each must be caught by a checker (docs/internals/testing.md); production plants none. */
export interface PlantedBugs extends InSyncSetBugs {
  /** Bug 5: a follower's fetch acknowledges what `flush.messages` wants it to sync before. */
  readonly fetchBeforeFlush?: boolean;
  /** Bug 8: a leader serves whoever asks, whatever leader epoch that one goes by. */
  readonly ignoreLeaderEpochs?: boolean;
  /** Bug 9: a follower of a new leader cuts its log to the high watermark it knows. */
  readonly truncateToHighWatermark?: boolean;
  /** Bug 7: acks=all is answered as soon as the leader has the batch, before the high watermark passes it. */
  readonly acknowledgeBeforeHighWatermark?: boolean;
  /** Bug 7 in a coordinator: a commit is answered as soon as it is written, before the high watermark passes it. */
  readonly answerCommitsBeforeHighWatermark?: boolean;
  /** Bug 19: a transaction counts as decided as soon as its coordinator wrote that, before the high watermark passes it. */
  readonly decideBeforeHighWatermark?: boolean;
  /** A share partition with `share.partition.max.record.locks` records in flight does not redeliver them. */
  readonly blockRedeliveryAtLockLimit?: boolean;
  /** A share partition redelivers a poison record together with its neighbours until all of them are archived. */
  readonly skipRedeliveryThrottling?: boolean;
  /** Record locks last a tenth of `share.record.lock.duration.ms`. */
  readonly expireRecordLocksEarly?: boolean;
  /** A new coordinator answers from what it knew as a follower, without the rest of the log. */
  readonly coordinateWithoutTail?: boolean;
  /** Bug 21: readers of committed transactions get what open ones wrote. */
  readonly serveOpenTransactions?: boolean;
  /** All replicas say that their logs end at one place: who compares them to find a leader takes the first. */
  readonly allLogsEndAlike?: boolean;
}
