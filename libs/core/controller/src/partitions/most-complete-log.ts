/** The offset at which the records of a leader epoch begin in a log. */
export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/** The end of the log of one replica. */
export interface ReplicaLogEnd {
  readonly brokerId: number;
  /** Leader epoch of the last record; -1 without a record. */
  readonly lastEpoch: number;
  readonly endOffset: number;
  /** The last few leader epochs of the log, newest first. Empty when the broker does not report them. */
  readonly epochStarts: readonly EpochStart[];
}

/** The result of comparing the logs of a partition. */
export interface MostCompleteLog {
  readonly brokerId: number;
  /** Whether this log provably has every committed record that any of the compared logs has. */
  readonly isCertain: boolean;
}

/**
 * Chooses the log with the most committed records (decision 35). Returns undefined when `logs` is empty.
 *
 * A replica of the last known ELR had every committed record before its unclean shutdown, and has lost at most the end of its
 * log. So the one of those logs that goes furthest, by last epoch and then by end offset, has every committed record below its
 * end offset, and only a log that continues it can have more. Among the other replicas the highest last epoch is no guide: a
 * deposed leader may lack records that a later leader committed without writing one of its own (Raft, figure 8).
 */
export function mostCompleteLog(
  logs: readonly ReplicaLogEnd[],
  lastKnownElr: readonly number[],
): MostCompleteLog | undefined {
  const [base] = logs.filter(({ brokerId }) => lastKnownElr.includes(brokerId)).sort(furthestFirst);
  const continuations = logs.filter(
    (log) => base === undefined || (log.endOffset > base.endOffset && contains(log, base) !== false),
  );
  const [best = base] = continuations.sort(furthestFirst);
  if (best === undefined) return undefined;
  const isCertain = [base ?? best, ...continuations].every((log) => contains(best, log) === true);
  return { brokerId: best.brokerId, isCertain };
}

function furthestFirst(left: ReplicaLogEnd, right: ReplicaLogEnd): number {
  return right.lastEpoch - left.lastEpoch || right.endOffset - left.endOffset;
}

/**
 * Whether `prefix` is a prefix of `log`: two logs with the same epoch at one offset are equal up to that offset (KIP-101).
 * Undefined when the reported epochs of `log` do not reach back far enough.
 */
function contains(log: ReplicaLogEnd, prefix: ReplicaLogEnd): boolean | undefined {
  if (prefix.endOffset > log.endOffset || prefix.lastEpoch > log.lastEpoch) return false;
  if (prefix.lastEpoch < 0 || prefix.lastEpoch === log.lastEpoch) return true;
  const start = log.epochStarts.find(({ startOffset }) => startOffset < prefix.endOffset);
  return start === undefined ? undefined : start.epoch === prefix.lastEpoch;
}
