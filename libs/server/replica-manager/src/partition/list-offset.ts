import { MalformedInput } from '@milena/bytes';
import { timestampMs, type ErrorName, type Offset, type Result } from '@milena/model';
import type { TimestampedOffset } from '@milena/log-store';
import type { Compressor } from '@milena/platform';
import { findRecord, readBatchHeader, type RecordOffsetAndTimestamp } from '@milena/record-batch';
import type { OffsetQueryResult, OffsetQuery } from './offset-query';
import { openRecords } from './open-records';
import type { Partition } from './partition';
import { onDisk } from './on-disk';

const NOT_FOUND = { error: 'NONE', timestamp: -1, offset: -1, leaderEpoch: -1 } as const;

/** Handles ListOffsets for one partition. Returns a promise only if a compressed batch must be searched. */
export function listOffset(
  partition: Partition,
  query: OffsetQuery,
  compressor: Compressor,
): OffsetQueryResult | Promise<OffsetQueryResult> {
  const { topicPartition } = query;
  const failed = (error: ErrorName): OffsetQueryResult => ({
    ...NOT_FOUND,
    topicPartition,
    error,
    currentLeader: partition.leader,
  });
  const state = partition.leaderState;
  const error = partition.leaderError(query.currentLeaderEpoch);
  const { isDebugging = false } = query;
  if (error !== undefined && !(isDebugging && error === 'NOT_LEADER_OR_FOLLOWER')) return failed(error);
  const end = isDebugging ? partition.log.logEndOffset : partition.readableEnd(query.isolation);
  if (query.spec === 'earliest') {
    return { ...NOT_FOUND, topicPartition, ...positionOf(partition, partition.log.logStartOffset) };
  }
  // Until the high watermark reaches this leader's epoch start offset, it may be below offsets that clients already
  // got.
  if (!isDebugging && (state === undefined || partition.highWatermark < state.epochStartOffset))
    return failed('OFFSET_NOT_AVAILABLE');
  if (query.spec === 'latest') return { ...NOT_FOUND, topicPartition, ...positionOf(partition, end) };
  const responded = (found: Result<TimestampedOffset | undefined>): OffsetQueryResult => {
    if (!found.ok) return failed(found.error.code);
    if (found.value === undefined || found.value.offset >= end) return { ...NOT_FOUND, topicPartition };
    const { offset, timestamp, leaderEpoch } = found.value;
    return { topicPartition, error: 'NONE', offset, timestamp, leaderEpoch };
  };
  const found = findByTime(partition, query.spec);
  if (!found.ok || found.value?.compressedBatch === undefined) return responded(found);
  return searchCompressedBatches(partition, query.spec, found.value, compressor).then(responded);
}

function findByTime(
  partition: Partition,
  spec: 'max-timestamp' | number,
  from?: Offset,
): Result<TimestampedOffset | undefined> {
  const { log } = partition;
  return onDisk(() =>
    spec === 'max-timestamp' ? log.offsetOfMaxTimestamp() : log.offsetForTimestamp(timestampMs(spec), from),
  );
}

/**
 * Searches compressed batches for the record. If a batch cannot be decompressed, returns the log's batch-level result.
 */
async function searchCompressedBatches(
  partition: Partition,
  spec: 'max-timestamp' | number,
  first: TimestampedOffset,
  compressor: Compressor,
): Promise<Result<TimestampedOffset | undefined>> {
  for (let found = first; ;) {
    const { compressedBatch } = found;
    if (compressedBatch === undefined) return { ok: true, value: found };
    const header = readBatchHeader(compressedBatch);
    const { compression } = header;
    const { recordsBytesMax } = partition.settings;
    const records = await openRecords(compressedBatch, { compressor, compression, recordsBytesMax });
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
    const next = findByTime(partition, spec, header.nextOffset);
    if (!next.ok || next.value === undefined) return next;
    found = next.value;
  }
}

function positionOf(partition: Partition, offset: Offset): { offset: Offset; leaderEpoch: number } {
  return { offset, leaderEpoch: partition.log.epochAt(offset) };
}
