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

/**
 * Returns the broker whose log has the most committed records (decision 35), or undefined when `logs` is empty.
 *
 * A replica of the last known ELR had every committed record before its unclean shutdown, and has lost at most the end of its
 * log. So the one of those logs that goes furthest, by last epoch and then by end offset, has every committed record below its
 * end offset, and only a log that continues it can have more. Among the other replicas the highest last epoch is no guide: a
 * deposed leader may lack records that a later leader committed without writing one of its own (Raft, figure 8).
 *
 * Only a longer log is preferred to that of `defaultId`, because a later epoch alone may be a deposed leader's or a flipped bit:
 * no checksum covers it.
 */
export function mostCompleteLog(
  logs: readonly ReplicaLogEnd[],
  lastKnownElr: readonly number[],
  defaultId: number | undefined,
): number | undefined {
  const defaultLog = logs.find(({ brokerId }) => brokerId === defaultId);
  const candidates = logs.filter((log) => log === defaultLog || log.endOffset > (defaultLog?.endOffset ?? -1));
  const [base] = candidates.filter(({ brokerId }) => lastKnownElr.includes(brokerId)).sort(furthestFirst);
  const continuations = candidates.filter((log) => base === undefined || mayContinue(log, base));
  const [best = base] = continuations.sort(furthestFirst);
  return best?.brokerId;
}

function furthestFirst(left: ReplicaLogEnd, right: ReplicaLogEnd): number {
  return right.lastEpoch - left.lastEpoch || right.endOffset - left.endOffset;
}

/**
 * Whether `log` is longer than `prefix` and starts with it: two logs with the same epoch at one offset are equal up to that
 * offset (KIP-101). Also true when `log` has so many later epochs that the reported ones do not reach back to that offset.
 */
function mayContinue(log: ReplicaLogEnd, prefix: ReplicaLogEnd): boolean {
  if (prefix.endOffset >= log.endOffset || prefix.lastEpoch > log.lastEpoch) return false;
  if (prefix.lastEpoch < 0 || prefix.lastEpoch === log.lastEpoch) return true;
  const start = log.epochStarts.find(({ startOffset }) => startOffset < prefix.endOffset);
  return start === undefined || start.epoch === prefix.lastEpoch;
}
