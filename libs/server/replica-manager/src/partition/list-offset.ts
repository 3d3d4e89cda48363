import { MalformedInput } from '@milena/bytes';
import { addOffset, hasRemoteRecords, timestampMs, type ErrorName, type Offset, type Result } from '@milena/model';
import type { TimestampedOffset } from '@milena/log-store';
import type { Compressor, InlineDecompression } from '@milena/platform';
import { findRecord, readBatchHeader, type RecordOffsetAndTimestamp } from '@milena/record-batch';
import type { OffsetQueryResult, OffsetQuery } from './offset-query';
import { openStoredRecords } from './open-records';
import type { Partition } from './partition';
import { retriableIfCorrupt } from './read-records';

const NOT_FOUND = { error: 'NONE', timestamp: -1, offset: -1, leaderEpoch: -1 } as const;

/** The offsets that do not depend on the high watermark. Undefined if the partition has none. */
const BOUNDARIES = {
  earliest: ({ log }: Partition) => log.logStartOffset,
  'earliest-local': ({ log }: Partition) => log.localLogStartOffset,
  'latest-tiered': ({ tiering: { remoteLog } }: Partition) =>
    remoteLog === undefined || !hasRemoteRecords(remoteLog) ? undefined : addOffset(remoteLog.endOffset, -1),
  'earliest-pending-upload': ({ tiering, settings }: Partition) => settings.tiering && tiering.uploadOffset,
} as const;

interface SearchContext {
  readonly compressor: Compressor;
  readonly inline: InlineDecompression;
  /** The monotonic time until which a search waits for the object store. */
  readonly deadlineMs: number;
}

/** Handles ListOffsets for one partition. Returns a promise only for a search by timestamp, which reads the log. */
export function listOffset(
  partition: Partition,
  query: OffsetQuery,
  context: SearchContext,
): OffsetQueryResult | Promise<OffsetQueryResult> {
  const { topicPartition, spec } = query;
  const failed = (error: ErrorName): OffsetQueryResult => ({
    ...NOT_FOUND,
    topicPartition,
    error,
    currentLeader: partition.leader,
  });
  const error = partition.leaderError(query.currentLeaderEpoch);
  const { isDebugging = false } = query;
  if (error !== undefined && !(isDebugging && error === 'NOT_LEADER_OR_FOLLOWER')) return failed(error);
  const end = isDebugging ? partition.log.logEndOffset : partition.readableEnd(query.isolation);
  if (typeof spec !== 'number' && spec !== 'latest' && spec !== 'max-timestamp') {
    const boundary = BOUNDARIES[spec](partition);
    return { ...NOT_FOUND, topicPartition, ...(boundary !== undefined && positionOf(partition, boundary)) };
  }
  if (!isDebugging && partition.catchUpOffset !== undefined) return failed('OFFSET_NOT_AVAILABLE');
  if (spec === 'latest') return { ...NOT_FOUND, topicPartition, ...positionOf(partition, end) };
  const responded = (found: Result<TimestampedOffset | undefined>): OffsetQueryResult => {
    const lostLeadership = isDebugging ? undefined : partition.leaderError(query.currentLeaderEpoch);
    if (lostLeadership !== undefined) return failed(lostLeadership);
    if (!found.ok) return failed(found.error.code);
    if (found.value === undefined || found.value.offset >= end) return { ...NOT_FOUND, topicPartition };
    const { offset, timestamp, leaderEpoch } = found.value;
    return { topicPartition, error: 'NONE', offset, timestamp, leaderEpoch };
  };
  return findByTime(partition, spec, context)
    .then((found) => (found.ok && found.value ? searchCompressedBatches(partition, spec, found.value, context) : found))
    .then(responded);
}

async function findByTime(
  { log }: Partition,
  spec: 'max-timestamp' | number,
  { deadlineMs }: SearchContext,
  from?: Offset,
): Promise<Result<TimestampedOffset | undefined>> {
  return retriableIfCorrupt(
    await (spec === 'max-timestamp'
      ? log.offsetOfMaxTimestampAsync(deadlineMs)
      : log.offsetForTimestampAsync(timestampMs(spec), from, deadlineMs)),
  );
}

/**
 * Searches compressed batches for the record. If a batch cannot be decompressed, returns the log's batch-level result.
 */
async function searchCompressedBatches(
  partition: Partition,
  spec: 'max-timestamp' | number,
  first: TimestampedOffset,
  context: SearchContext,
): Promise<Result<TimestampedOffset | undefined>> {
  for (let found = first; ;) {
    const { compressedBatch } = found;
    if (compressedBatch === undefined) return { ok: true, value: found };
    const header = readBatchHeader(compressedBatch);
    const opened = openStoredRecords({ header, bytes: compressedBatch }, context.compressor, context.inline);
    // A synchronous result is only borrowed, and an `await` would let another decompression overwrite it.
    const records = opened instanceof Promise ? await opened : opened;
    if (!records.ok) return { ok: true, value: found };
    const wanted = spec === 'max-timestamp' ? header.maxTimestamp : spec;
    const { logStartOffset } = partition.log;
    const isWanted = ({ offset, timestamp }: RecordOffsetAndTimestamp) =>
      timestamp >= wanted && offset >= logStartOffset;
    try {
      const place = findRecord(header, records.value, isWanted);
      if (place !== undefined) return { ok: true, value: { ...place, leaderEpoch: found.leaderEpoch } };
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return { ok: true, value: found };
    }
    if (spec === 'max-timestamp') return { ok: true, value: found };
    const next = await findByTime(partition, spec, context, header.nextOffset);
    if (!next.ok || next.value === undefined) return next;
    found = next.value;
  }
}

function positionOf(partition: Partition, offset: Offset): { offset: Offset; leaderEpoch: number } {
  return { offset, leaderEpoch: partition.log.epochAt(offset) };
}
