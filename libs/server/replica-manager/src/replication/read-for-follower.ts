import { FILE_RANGE_BYTES_MIN, type LazyBytes } from '@milena/bytes';
import type { LogRead } from '@milena/log-store';
import { success, ZERO_OFFSET, type Result } from '@milena/model';
import { readBatchExtent } from '@milena/record-batch';
import { divergenceOf, type ReplicaFetchPartition, type ReplicaFetchResult } from '@milena/replication';
import { epochHistory } from '../partition/epoch-history';
import type { Partition } from '../partition/partition';
import { toRead, type CopyingBudget } from '../partition/read-records';
import type { CatchUpReads } from './catch-up-reads';
import type { MirroredTails } from './mirrored-tails';

const NO_RECORDS = Buffer.alloc(0);

/**
 * Validates a follower's fetch position. Returns undefined if its log is a prefix of the leader's, otherwise the error
 * or diverging epoch to respond with. Only a valid position may count as an acknowledgement.
 */
export function validateFollowerPosition(
  partition: Partition,
  replicaId: number,
  fetch: ReplicaFetchPartition,
  tails: MirroredTails,
): ReplicaFetchResult | undefined {
  const error = partition.replicationError(fetch.currentLeaderEpoch);
  if (error !== undefined) return replicaResult(fetch, { error, currentLeader: partition.leader });
  // The follower has seen a replica assignment that this leader has not applied yet.
  if (partition.leaderState?.follower(replicaId) === undefined) {
    return replicaResult(fetch, { error: 'UNKNOWN_LEADER_EPOCH' });
  }
  const { logStartOffset, localLogStartOffset, logEndOffset } = partition.log;
  const divergence = divergenceOf(epochHistory(partition), fetch) ?? tails.divergence(partition, replicaId, fetch);
  if (divergence === 'pending') return replicaResult(fetch, { error: 'OFFSET_NOT_AVAILABLE' });
  const isOutside =
    fetch.fetchOffset < logStartOffset || (divergence === undefined && fetch.fetchOffset > logEndOffset);
  if (isOutside || divergence === 'out-of-range') {
    return replicaResult(fetch, { error: 'OFFSET_OUT_OF_RANGE', logStartOffset, logEndOffset });
  }
  const { highWatermark } = partition;
  if (divergence === undefined) {
    if (fetch.fetchOffset >= localLogStartOffset) return undefined;
    return replicaResult(fetch, {
      error: 'OFFSET_MOVED_TO_TIERED_STORAGE',
      highWatermark,
      logStartOffset: localLogStartOffset,
    });
  }
  return replicaResult(fetch, { highWatermark, logStartOffset, logEndOffset, divergingEpoch: divergence });
}

/** Reads records for a follower whose fetch position has passed `validateFollowerPosition`. */
export function readForFollower(
  partition: Partition,
  fetch: ReplicaFetchPartition,
  budget: CopyingBudget,
  catchUp: CatchUpReads,
): ReplicaFetchResult<Buffer | LazyBytes> {
  const { logStartOffset, logEndOffset } = partition.log;
  const read = readRecords(partition, fetch, budget, catchUp);
  if (!read.ok) return replicaResult(fetch, { error: read.error.code, logStartOffset, logEndOffset });
  return {
    topicId: fetch.topicId,
    partition: fetch.partition,
    error: 'NONE',
    highWatermark: partition.highWatermark,
    logStartOffset,
    logEndOffset,
    minCleanOffset: partition.minCleanOffset,
    purgeOffset: partition.log.purgeOffset,
    firstNewProducerId: partition.firstNewProducerId,
    records: read.value,
  };
}

/** Returns no records if the budget is exhausted, or if they must be read from disk first. */
function readRecords(
  partition: Partition,
  fetch: ReplicaFetchPartition,
  budget: CopyingBudget,
  catchUp: CatchUpReads,
): Result<Buffer | LazyBytes> {
  const range = { from: fetch.fetchOffset, upTo: partition.log.logEndOffset, maxBytes: fetch.maxBytes };
  const loaded = catchUp.resultAt(partition, fetch);
  const wanted = toRead(partition, range, budget);
  if (!wanted.ok || wanted.value === undefined) return wanted.ok ? success(NO_RECORDS) : wanted;
  if (loaded !== undefined) return loaded.ok ? success(withinLimit(loaded.value, wanted.value)) : loaded;
  const { from, upTo, maxBytes, minOneBatch } = wanted.value;
  const { allocate, defersLargeBatch, sendsFileRanges } = budget;
  const attempt = partition.log.fetch({ from, upTo, maxBytes, minOneBatch, allocate, defersLargeBatch });
  if (attempt.kind === 'ready') return success(attempt.records);
  if (attempt.kind === 'failed') return { ok: false, error: attempt.error };
  // Without file ranges, each piece would take a turn of the event loop, and a follower could fall behind a busy leader.
  const mayTrust = sendsFileRanges && !catchUp.isRepeated(partition, fetch);
  const trusted = mayTrust ? readTrusted(partition, wanted.value) : undefined;
  if (trusted !== undefined) return success(trusted);
  void catchUp.start(partition, fetch, attempt, maxBytes);
  return success(NO_RECORDS);
}

/**
 * Returns the committed records that a consumer would get from the page cache (decision 37). Later ones may be truncated while
 * the socket still refers to their pages.
 */
function readTrusted({ log, highWatermark }: Partition, read: LogRead): Buffer | LazyBytes | undefined {
  if (read.from >= highWatermark) return undefined;
  const attempt = log.fetch({ ...read, upTo: highWatermark, readNowMax: FILE_RANGE_BYTES_MIN });
  return attempt.kind === 'ready' && attempt.isBeforeTail === true ? attempt.records : undefined;
}

/** Returns the leading batches that fit the limits of a read, which may have shrunk since the read began. */
function withinLimit(records: Buffer | LazyBytes, { maxBytes, minOneBatch }: LogRead): Buffer | LazyBytes {
  if (records.length <= maxBytes) return records;
  // The lazy result of a read from the disk is a single batch.
  if (!Buffer.isBuffer(records)) return minOneBatch ? records : NO_RECORDS;
  for (let end = 0; ;) {
    const next = end + readBatchExtent(records, end).sizeInBytes;
    if (next > maxBytes) return records.subarray(0, end === 0 && minOneBatch ? next : end);
    end = next;
  }
}

/** Builds a partition's fetch result from `facts`. The defaults are no error, no records and offsets of -1. */
export function replicaResult(
  { topicId, partition }: Pick<ReplicaFetchPartition, 'topicId' | 'partition'>,
  facts: Partial<ReplicaFetchResult>,
): ReplicaFetchResult {
  return {
    topicId,
    partition,
    error: 'NONE',
    highWatermark: -1,
    logStartOffset: -1,
    logEndOffset: -1,
    minCleanOffset: ZERO_OFFSET,
    purgeOffset: ZERO_OFFSET,
    records: NO_RECORDS,
    ...facts,
  };
}
