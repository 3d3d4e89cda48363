import {
  failure,
  maxOffset,
  success,
  topicPartitionName,
  type Offset,
  type Result,
  type TimestampMs,
} from '@milena/model';
import { MalformedInput } from '@milena/bytes';
import { batchesOf, type BatchView } from '@milena/record-batch';
import { runRead } from './run-read';
import { findByTimestamp, findMaxTimestamp } from './search-by-time';
import { fetchUntil } from './fetch-records';
import { findInBatch, newestInBatch } from '../segments/find-by-timestamp';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { TimestampedOffset } from '../state/partition-log-types';
import { located, locatedNewest, segmentWithMaxTimestamp } from './query-log';
import type { RemoteReader, TieredLog } from '../state/remote-reader';

const SCAN_BYTES = 256 * 1024;

/** A lookup by timestamp in a log. It waits for the object store until the monotonic time `deadlineMs`. */
interface Lookup {
  readonly log: LogState;
  readonly owner: TieredLog;
  readonly deadlineMs: number;
}

type Found = Result<TimestampedOffset | undefined>;

/** Implements `PartitionLog.maxTimestamp`. */
export function maxTimestampOf(log: LogState, owner: TieredLog): number {
  const local = segmentWithMaxTimestamp(log)?.maxTimestamp ?? -1;
  if (log.logStartOffset >= localLogStartOffset(log)) return local;
  return Math.max(local, log.remoteReader?.stateOf(owner)?.maxTimestamp ?? -1);
}

/** Implements `PartitionLog.offsetForTimestampAsync`: searches the remote records first, then the local ones. */
export async function searchByTime(lookup: Lookup, timestamp: TimestampMs, start: Offset): Promise<Found> {
  const { log } = lookup;
  const unsearched = (from: Offset): Offset => maxOffset(from, log.logStartOffset);
  for (let from = start; ;) {
    const upTo = localLogStartOffset(log);
    if (unsearched(from) < upTo) {
      const remote = await searchRemote(lookup, { timestamp, from, upTo }, (batch) => {
        const found = findInBatch(batch.header, () => batch.bytes, { timestamp, start: unsearched(from) });
        return found && located(log, found);
      });
      if (!remote.ok || remote.value !== undefined) return remote;
      from = upTo;
    }
    const local = await runRead(log, () => findByTimestamp(log, timestamp, from));
    // Otherwise local retention has deleted segments that the search may have needed.
    if (unsearched(from) >= localLogStartOffset(log)) return local;
  }
}

/** Implements `PartitionLog.offsetOfMaxTimestampAsync`. */
export async function searchMaxTimestamp(lookup: Lookup): Promise<Found> {
  const { log, owner, deadlineMs } = lookup;
  const local = await runRead(log, () => findMaxTimestamp(log));
  const { logStartOffset: from } = log;
  const upTo = localLogStartOffset(log);
  if (!local.ok || from >= upTo) return local;
  const atLeast = local.value?.timestamp ?? 0;
  const reader = readerFor(lookup, { timestamp: atLeast, upTo });
  if (!reader.ok) return reader;
  if (reader.value === undefined) return local;
  const newest = await reader.value.newest(owner, { from, deadlineMs });
  if (!newest.ok) return newest;
  // The indexes also count the deleted records before the log start offset, so the first batches are read instead.
  let { timestamp } = newest.value;
  for (let next = from; next < newest.value.after;) {
    const read = await scanOnce(lookup, { from: next, upTo: newest.value.after }, ({ header }) => {
      timestamp = Math.max(timestamp, header.maxTimestamp);
      return undefined;
    });
    if (!read.ok) return read;
    next = read.value.nextOffset;
  }
  if (timestamp < atLeast) return local;
  const remote = await searchRemote(lookup, { timestamp, from, upTo }, ({ header, bytes }) =>
    header.maxTimestamp >= timestamp ? locatedNewest(log, newestInBatch(header, bytes)) : undefined,
  );
  return remote.ok && remote.value === undefined ? local : remote;
}

/** Returns the reader of the records below `upTo`, or undefined if they are known to be older than `timestamp`. */
function readerFor(
  { log, owner }: Lookup,
  { timestamp, upTo }: { readonly timestamp: number; readonly upTo: Offset },
): Result<RemoteReader | undefined> {
  const state = log.remoteReader?.stateOf(owner);
  if (state !== undefined && state.endOffset >= upTo)
    return success(state.maxTimestamp < timestamp ? undefined : log.remoteReader);
  const name = topicPartitionName(owner.topicPartition);
  return failure('KAFKA_STORAGE_ERROR', `the broker knows no remote log of ${name} that reaches offset ${upTo}`);
}

/** Returns the first result of `look` for the batches in [from, upTo), and skips those that the indexes show to be older. */
async function searchRemote(
  lookup: Lookup,
  wanted: { readonly timestamp: number; readonly from: Offset; readonly upTo: Offset },
  look: (batch: BatchView) => TimestampedOffset | undefined,
): Promise<Found> {
  const { log, owner, deadlineMs } = lookup;
  const { timestamp, upTo } = wanted;
  const reader = readerFor(lookup, wanted);
  if (!reader.ok) return reader;
  for (let { from } = wanted; reader.value !== undefined && from < upTo;) {
    const search = { from: maxOffset(from, log.logStartOffset), deadlineMs };
    const older = await reader.value.olderUntil(owner, timestamp, search);
    if (!older.ok) return older;
    const read = await scanOnce(lookup, { from: older.value, upTo }, look);
    if (!read.ok) return read;
    if (read.value.found !== undefined) return success(read.value.found);
    from = read.value.nextOffset;
  }
  return success(undefined);
}

/** Reads the next batches of a range once. `nextOffset` is always above `from`, or at the end of the range. */
async function scanOnce(
  { log, owner, deadlineMs }: Lookup,
  { from: wanted, upTo }: { readonly from: Offset; readonly upTo: Offset },
  look: (batch: BatchView) => TimestampedOffset | undefined,
): Promise<Result<{ readonly found?: TimestampedOffset; readonly nextOffset: Offset }>> {
  const from = maxOffset(wanted, log.logStartOffset);
  if (from >= upTo) return success({ nextOffset: upTo });
  const read = { from, upTo: log.logEndOffset, maxBytes: SCAN_BYTES, minOneBatch: true, isLookup: true };
  const fetched = await fetchUntil(log, read, owner, deadlineMs);
  if (!fetched.ok) return from < log.logStartOffset ? success({ nextOffset: log.logStartOffset }) : fetched;
  const { records, nextOffset } = fetched.value;
  try {
    for (const batch of batchesOf(records as Buffer)) {
      const found = look(batch);
      if (found !== undefined) return success({ found, nextOffset });
    }
  } catch (error) {
    if (error instanceof MalformedInput) return failure('CORRUPT_MESSAGE', error.message);
    throw error;
  }
  return success({ nextOffset: records.length === 0 ? upTo : nextOffset });
}
