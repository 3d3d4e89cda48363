import { groupBy, topicPartitionName, type TopicPartition } from '@milena/model';
import { BACKUP } from './invariants';
import type { Write, WriteHistory } from './write-history';

/** A record that a restore would bring back. */
export interface RestoredRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

/** What a recovery point has of one partition. */
export interface RestoredPartition {
  readonly isCompacted: boolean;
  readonly startOffset: number;
  readonly records: readonly RestoredRecord[];
}

/** What a restore of one recovery point would bring back. */
export interface PointContents {
  /** The virtual time at which the point's coordinator read its clock, and that at which the point was begun. */
  readonly takenMs: number;
  readonly begunMs: number;
  /** The partition that the groups consume, and their offsets in it. */
  readonly input: TopicPartition;
  readonly offsets: ReadonlyMap<string, number>;
  /** Returns undefined if the topic was deleted before the point was written. */
  restore(partition: TopicPartition): RestoredPartition | undefined;
}

/** Receives a violation. */
type Report = (invariant: string, message: string) => void;

/** Checks RP1 to RP4: the definition of a recovery point, against what the clients have sent and seen. */
export function checkPointContents(history: WriteHistory, point: PointContents, report: Report): void {
  const untilMs = Math.max(point.begunMs, ...checkOffsets(history, point, report));
  const inputStart = point.restore(point.input)?.startOffset ?? 0;
  const invariantOf = ({ sentMs, acknowledgedMs, job, state }: Write): string | undefined => {
    if (acknowledgedMs < untilMs) return BACKUP.records;
    if (job === undefined || state !== 'committed') return undefined;
    // The restored job does not read the inputs of this output again. Later outputs at that position had no new input.
    const resumesAt = Math.max(inputStart, point.offsets.get(job.group) ?? 0);
    const isFirst = sentMs < (history.offsetSentMs(job.group, job.position) ?? 0);
    return isFirst && job.position > 0 && job.position <= resumesAt ? BACKUP.results : undefined;
  };
  for (const writes of history.partitions) {
    const [first] = writes;
    const restored = first && point.restore(first);
    if (first === undefined || restored === undefined) continue;
    const reportHere: Report = (invariant, text) => report(invariant, `${topicPartitionName(first)} ${text}`);
    if (restored.isCompacted) checkKeys(writes, restored.records, invariantOf, reportHere);
    else {
      const released = Math.min(restored.startOffset, history.deletedBefore(first));
      const retained = writes.filter(({ offset = Infinity }) => offset >= released);
      checkRecords(retained, restored.records, invariantOf, reportHere);
    }
  }
}

/** Checks RP3. Returns the times at which the offsets of the point were sent. */
function checkOffsets(history: WriteHistory, { offsets, takenMs }: PointContents, report: Report): readonly number[] {
  for (const group of history.groups) {
    const committed = history.committedOffset(group, takenMs);
    const offset = offsets.get(group);
    if ((offset ?? 0) < committed && !history.isOffsetInDoubt(group, offset ?? -1))
      report(BACKUP.offsets, `${group} is at ${offset}, but had committed ${committed}`);
  }
  return [...offsets].map(([group, offset]) => {
    const sentMs = history.offsetSentMs(group, offset);
    if (sentMs === undefined) report(BACKUP.offsets, `${group} is at ${offset}, which it has not committed`);
    return sentMs ?? 0;
  });
}

function checkRecords(
  writes: readonly Write[],
  records: readonly RestoredRecord[],
  invariantOf: (write: Write) => string | undefined,
  report: Report,
): void {
  const values = new Map(records.map(({ offset, value }) => [offset, value]));
  for (const write of writes) {
    const invariant = invariantOf(write);
    if (invariant !== undefined && values.get(write.offset ?? -1) !== write.value)
      report(invariant, `lacks '${write.value}' at offset ${write.offset}`);
  }
}

/** Each key must have the state of its last required write, or of a later one that may be committed. */
function checkKeys(
  writes: readonly Write[],
  records: readonly RestoredRecord[],
  invariantOf: (write: Write) => string | undefined,
  report: Report,
): void {
  const latest = new Map(records.map((record) => [record.key, record]));
  for (const [key, ofKey] of groupBy(writes, (write) => write.key)) {
    const from = ofKey.findLastIndex((write) => invariantOf(write) !== undefined);
    const { value = null, offset } = latest.get(key) ?? {};
    const matches = (write: Write): boolean =>
      write.value === value &&
      (write.state === 'committed' || write.state === 'in doubt') &&
      (offset === undefined || (write.offset ?? offset) === offset);
    if ((from < 0 && offset === undefined) || ofKey.slice(Math.max(0, from)).some(matches)) continue;
    const has = offset === undefined ? 'no record' : `'${value}' of offset ${offset}`;
    const required =
      from < 0 ? 'no record is required' : `'${ofKey[from]?.value}' was at offset ${ofKey[from]?.offset}`;
    report(BACKUP.keys, `has ${has} for the key ${key}, but ${required}`);
  }
}
