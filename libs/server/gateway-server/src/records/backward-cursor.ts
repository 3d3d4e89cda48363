/** The most partitions that are merged. A request may have 128 KiB, and a partition takes up to 30 bytes of a page token. */
export const CURSOR_PARTITIONS_MAX = 4_000;
/** Later timestamps, after the year 4199, count as this one, so that a cursor stays small. */
const TIME_MS_MAX = 2 ** 46;
const RADIX = 36;
const POSITION = /^[\da-z]{1,6},[\da-z]{1,10},[\da-z]{1,9}$/;

/** How far a newest-first listing has come in a partition. A cursor has one for each partition that is not complete. */
export interface BackwardPosition {
  readonly partition: number;
  /** The offsets below this one remain. 0 marks the newest of the partitions that did not fit into the cursor. */
  upTo: number;
  /** The timestamp of the partition's next record, or an estimate until that record has been read. */
  timeMs: number;
}

/** Limits a timestamp to the range of `BackwardPosition.timeMs`. A record without a timestamp counts as the oldest. */
export function positionTimeMs(timestampMs: number): number {
  return Math.max(0, Math.min(timestampMs, TIME_MS_MAX));
}

/** Formats a cursor as the key of a page token. */
export function backwardCursorKey(positions: readonly BackwardPosition[]): string {
  return positions
    .map(({ partition, upTo, timeMs }) => [partition, upTo, timeMs].map((each) => each.toString(RADIX)).join())
    .join(' ');
}

/** Parses the key of a page token; undefined unless it is a cursor with distinct partitions out of `selected`. */
export function parseBackwardCursor(key: string, selected: readonly number[]): BackwardPosition[] | undefined {
  const unused = new Set(selected);
  const positions: BackwardPosition[] = [];
  for (const text of key.split(' ')) {
    const [partition = 0, upTo = 0, timeMs = 0] = text.split(',').map((each) => parseInt(each, RADIX));
    if (!POSITION.test(text) || !unused.delete(partition)) return undefined;
    positions.push({ partition, upTo, timeMs });
  }
  return positions.length <= CURSOR_PARTITIONS_MAX + 1 ? positions : undefined;
}
