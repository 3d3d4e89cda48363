import {
  failure,
  invariant,
  NO_TIMESTAMP,
  success,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
} from '@milena/model';
import { DiskError } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import { expireProducersEarly } from '../producers/expire-producers-early';
import { updateProducerState, type LoggedBatch } from '../producers/logged-batch';
import { setLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { LogAppend } from '../state/partition-log-types';
import { placeFollowerBatches, placeLeaderBatches, type PlacedBatches } from './place-batches';
import { addSegment, createPartitionDirectory, rollLog } from './roll-log';
import { INT32_MAX } from '../segments/log-segment';
import { truncateFullyAndStartAt } from './truncate-log';

/**
 * Implements `PartitionLog.appendAsLeader`: assigns offsets to the batches and appends them, unless they are
 * duplicates.
 */
export function appendAsLeader(
  log: LogState,
  batches: Buffer,
  leaderEpoch: number,
  firstNewProducerId: ProducerId | undefined,
  header: BatchHeader | undefined,
): Result<LogAppend> {
  const { logEndOffset, config, producers, options } = log;
  const now = options.clock.wallMs();
  const placement = { logEndOffset, leaderEpoch, config, producers, firstNewProducerId, now };
  const placed = placeLeaderBatches(batches, header, placement);
  if (!placed.ok) return placed;
  if (placed.value.kind === 'append') {
    const isContiguous = placed.value.headers[0]?.baseOffset === logEndOffset;
    invariant(isContiguous, "a leader's batch must begin at the log end offset", options.topicPartition);
    return append(log, placed.value);
  }
  const { firstOffset, lastOffset, timestamp } = placed.value;
  return success({
    firstOffset,
    lastOffset,
    appendTimestamp: timestamp,
    logStartOffset: log.logStartOffset,
    isDuplicate: true,
  });
}

/** Implements `PartitionLog.appendAsFollower`: appends batches with the offsets that the leader assigned. */
export function appendAsFollower(log: LogState, batches: Buffer): Result<LogAppend> {
  expireProducersEarly(log.producers, log);
  const placed = placeFollowerBatches(batches);
  if (!placed.ok) return placed;
  const first = placed.value.headers[0];
  if (first !== undefined && first.baseOffset < log.logEndOffset) {
    const startsInside = log.logStartOffset === log.logEndOffset && first.lastOffset >= log.logEndOffset;
    if (!startsInside) {
      return failure(
        'OFFSET_OUT_OF_RANGE',
        `batch at offset ${first.baseOffset} is below the log end offset ${log.logEndOffset}`,
      );
    }
    // The leader's log start offset is inside this batch, so a new replica must start below it (KAFKA-6361).
    const { logStartOffset } = log;
    truncateFullyAndStartAt(log, first.baseOffset);
    // The start offset returns only after the append, so that it is never above the end offset.
    const outcome = append(log, placed.value);
    setLogStartOffset(log, logStartOffset);
    return outcome.ok ? success({ ...outcome.value, logStartOffset }) : outcome;
  }
  return append(log, placed.value);
}

/** Writes the batches. They are never rolled back, because a follower may fetch them before they are written. */
function append(log: LogState, { bytes, headers, appendTimestamp }: PlacedBatches): Result<LogAppend> {
  const before = log.logEndOffset;
  const first = headers[0];
  const last = headers.at(-1);
  invariant(first !== undefined && last !== undefined, 'an append must contain at least one batch');
  try {
    if (bytes.length <= log.config.segmentBytes && last.lastOffset - before <= INT32_MAX) writeRun(log, bytes, headers);
    else writeInRuns(log, bytes, headers);
  } catch (error) {
    if (error instanceof DiskError) log.flusher.fail(error);
    throw error;
  }
  log.unwritten.appended(before);
  const { baseOffset: firstOffset } = first;
  const { lastOffset } = last;
  return success({ firstOffset, lastOffset, appendTimestamp, logStartOffset: log.logStartOffset, isDuplicate: false });
}

/** Writes the batches in runs that each fit into a segment at the log end offset, or consist of one batch. */
function writeInRuns(log: LogState, bytes: Buffer, headers: readonly LoggedBatch[]): void {
  let run: LoggedBatch[] = [];
  let start = 0;
  let end = 0;
  for (const header of headers) {
    const isTooWide = header.lastOffset - log.logEndOffset > INT32_MAX;
    if (run.length > 0 && (isTooWide || end + header.sizeInBytes - start > log.config.segmentBytes)) {
      writeRun(log, bytes.subarray(start, end), run);
      run = [];
      start = end;
    }
    run.push(header);
    end += header.sizeInBytes;
  }
  writeRun(log, bytes.subarray(start), run);
}

function writeRun(log: LogState, bytes: Buffer, headers: readonly LoggedBatch[]): void {
  const { topicPartition } = log.options;
  const first = headers[0];
  const last = headers.at(-1);
  invariant(
    first !== undefined && last !== undefined,
    'a segment write must contain at least one batch',
    topicPartition,
  );
  invariant(first.baseOffset >= log.logEndOffset, 'a batch must not begin below the log end offset', topicPartition);
  let maxTimestamp: TimestampMs = NO_TIMESTAMP;
  for (const header of headers) if (header.maxTimestamp > maxTimestamp) maxTimestamp = header.maxTimestamp;
  const incoming = { bytes: bytes.length, lastOffset: last.lastOffset, maxTimestamp };
  if (log.segments.isEmpty) begin(log);
  else if (log.segments.active.mustRoll(log.config, incoming, log.options.clock.wallMs())) rollLog(log);
  markGaps(log, headers);
  // Compaction can leave a gap that is too wide for the relative offsets of one segment.
  if (last.lastOffset - log.segments.active.baseOffset > INT32_MAX) {
    log.logEndOffset = first.baseOffset;
    rollLog(log);
  }
  const { active } = log.segments;
  const atMs = log.options.clock.monotonicMs();
  const mark = {
    offset: log.logEndOffset,
    position: active.size,
    indexEntries: active.offsetIndex.file.entryCount,
    atMs,
  };
  active.append(bytes, headers, log.config.indexIntervalBytes);
  active.tail.appended(mark, log.config, active.file.cachedFrom());
  const appended = { start: mark.position, end: active.size, from: mark.offset, upTo: last.nextOffset };
  active.trusted.add(active.file, appended, { nowMs: atMs, trustMs: log.config.trustedCacheMs });
  log.logEndOffset = last.nextOffset;
  log.writtenEndOffset = last.nextOffset;
  log.flusher.dataChanged();
  for (const header of headers) {
    const epoch = header.partitionLeaderEpoch;
    const isNewEpoch = epoch >= 0 && epoch !== log.epochs.latestEpoch;
    if (isNewEpoch && log.epochs.assign(epoch, header.baseOffset)) log.flusher.epochsChanged();
    updateProducerState(log.producers, header, log.segments.active);
  }
  if (log.epochMarker.update(log.epochs)) log.flusher.directoryChanged();
  log.doubtfulFrom = undefined;
}

/** Raises the gap marker over the batches that follow an offset gap. A crash or a truncation may leave any of them last. */
function markGaps(log: LogState, headers: readonly LoggedBatch[]): void {
  let end = log.writtenEndOffset;
  let lastGapEnd: Offset | undefined;
  for (const { baseOffset, nextOffset } of headers) {
    if (baseOffset > end) lastGapEnd = nextOffset;
    end = nextOffset;
  }
  if (lastGapEnd === undefined) return;
  log.gapMarker.raiseTo(lastGapEnd);
  log.flusher.directoryChanged();
}

function begin(log: LogState): void {
  createPartitionDirectory(log);
  addSegment(log, log.logEndOffset);
}
