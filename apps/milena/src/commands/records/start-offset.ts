import { CommandFailure, isoTime } from '@milena/cli-runtime';
import { LOG_ENDS, readRecords, type Fetcher } from '@milena/kafka-client';
import { success, type Result, type TopicPartition } from '@milena/model';

/** The start position in a partition: an absolute offset, a time, or a distance from the log start or log end. */
export type StartOffset =
  | { readonly from: 'start' | 'end'; readonly distance: number }
  | { readonly from: 'offset'; readonly offset: number }
  | { readonly from: 'time'; readonly timestampMs: number };

/**
 * Parses `start`, `end`, `47`, `-3` (before the end), `+2` (after the start) or an ISO 8601 time. Throws a CommandFailure for anything
 * else.
 */
export function parseStartOffset(text: string): StartOffset {
  if (text === 'start' || text === 'beginning') return { from: 'start', distance: 0 };
  if (text === 'end') return { from: 'end', distance: 0 };
  const timestampMs = isoTime(text);
  if (timestampMs !== undefined) return { from: 'time', timestampMs };
  const match = /^([+-]?)(\d{1,15})$/.exec(text);
  if (match === null)
    throw new CommandFailure(
      2,
      `--offset ${text}: must be start, end, an offset, -N for the last N, +N to skip N offsets, or a time such as 2026-01-31T12:00:00Z`,
    );
  const number = Number(match[2]);
  if (match[1] === '') return { from: 'offset', offset: number };
  return { from: match[1] === '-' ? 'end' : 'start', distance: number };
}

/**
 * Resolves a start position to an offset, clamped to the range from `logStart` to `logEnd`. For a time, `logStart` must be
 * the offset that ListOffsets returned for it, which is -1 if all records are older.
 */
export function firstOffset(start: StartOffset, logStart: number, logEnd: number): number {
  const within = (offset: number) => Math.min(Math.max(offset, logStart), logEnd);
  if (start.from === 'time') return logStart < 0 ? logEnd : logStart;
  if (start.from === 'offset') return within(start.offset);
  return within(start.from === 'start' ? logStart + start.distance : logEnd - start.distance);
}

/**
 * Returns where to begin in a partition that ends at `end`: at the offset `from`, without the first `skip` records.
 * Transaction markers, aborted records and compaction use up offsets, so the last N records are counted, in ever larger
 * steps back from the end.
 */
export async function startPosition(
  fetcher: Fetcher,
  partition: TopicPartition,
  start: StartOffset,
  end: number,
): Promise<Result<{ readonly from: number; readonly skip: number }>> {
  const logStart = await fetcher.listOffset(partition, start.from === 'time' ? start.timestampMs : LOG_ENDS.start);
  if (!logStart.ok) return logStart;
  let from = firstOffset(start, logStart.value, end);
  if (start.from !== 'end' || from === logStart.value) return success({ from, skip: 0 });
  let count = 0;
  for (let until = end; ;) {
    const read = await readRecords(fetcher, { ...partition, from, until }, ({ length }) => void (count += length));
    if (!read.ok) return read;
    if (count >= start.distance || from <= logStart.value)
      return success({ from, skip: Math.max(0, count - start.distance) });
    until = from;
    from = Math.max(logStart.value, from - (end - from));
  }
}
