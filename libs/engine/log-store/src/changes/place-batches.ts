import { MalformedInput } from '@milena/bytes';
import {
  addOffset,
  failure,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  success,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
} from '@milena/model';
import {
  batchesOf,
  readBatchHeader,
  stampBatch,
  stampTimestamps,
  verifyCrc,
  type BatchHeader,
  type BatchView,
} from '@milena/record-batch';
import type { ProducerState, ProducerVerdict } from '@milena/replication';
import type { LogConfig } from '../base/log-config';
import { loggedBatch, type LoggedBatch } from '../producers/logged-batch';

/** Batches that are ready to be written: their bytes, and their headers with final offsets. */
export interface PlacedBatches {
  readonly kind: 'append';
  readonly bytes: Buffer;
  readonly headers: readonly LoggedBatch[];
  /** The LogAppendTime that the leader set, or -1 with CreateTime. */
  readonly appendTimestamp: TimestampMs;
}

type DuplicateBatch = Extract<ProducerVerdict, { kind: 'duplicate' }>;

/** The log state that the leader needs to validate batches and assign their offsets. */
export interface LeaderPlacement {
  readonly logEndOffset: Offset;
  readonly leaderEpoch: number;
  readonly config: LogConfig;
  readonly producers: ProducerState;
  /** See `PartitionLog.appendAsLeader`. */
  readonly firstNewProducerId: ProducerId | undefined;
  readonly now: TimestampMs;
}

/** Runs a decoder on untrusted bytes and converts MalformedInput to CORRUPT_MESSAGE. */
function guarded<T>(decode: () => Result<T>): Result<T> {
  try {
    return decode();
  } catch (error) {
    if (error instanceof MalformedInput) return failure('CORRUPT_MESSAGE', error.message);
    throw error;
  }
}

/**
 * Checks a leader's batches against the producer state, then assigns their offsets and leader epoch in place.
 * Duplicates are returned as such. `knownHeader` is the header of `batches`, if that is one batch and already decoded.
 */
export function placeLeaderBatches(
  batches: Buffer,
  knownHeader: BatchHeader | undefined,
  placement: LeaderPlacement,
): Result<PlacedBatches | DuplicateBatch> {
  return guarded<PlacedBatches | DuplicateBatch>(() => {
    const views = knownHeader === undefined ? [...batchesOf(batches)] : [{ header: knownHeader, bytes: batches }];
    if (views.length === 0) return failure('INVALID_RECORD', 'there are no record batches to append');
    for (const { header } of views) {
      if (header.sizeInBytes > placement.config.segmentBytes) {
        return failure('RECORD_LIST_TOO_LARGE', `batch of ${header.sizeInBytes} bytes is larger than segment.bytes`);
      }
      if (header.producerId === NO_PRODUCER_ID) continue;
      if (views.length > 1)
        return failure('INVALID_RECORD', 'a batch from an idempotent producer must be the only batch in an append');
      const verdict = placement.producers.check(header, isStateComplete(header.producerId, placement));
      if (!verdict.ok) return verdict;
      if (verdict.value.kind === 'duplicate') return success(verdict.value);
    }
    const appendTimestamp = placement.config.timestampType === 'LogAppendTime' ? placement.now : NO_TIMESTAMP;
    let baseOffset = placement.logEndOffset;
    const headers = views.map((view) => {
      const header = stamp(view, baseOffset, placement);
      baseOffset = header.nextOffset;
      return loggedBatch(header, () => view.bytes);
    });
    return success({ kind: 'append' as const, bytes: batches, headers, appendTimestamp });
  });
}

/** Writes the fields that the leader assigns into a batch, and returns its new header. */
function stamp({ header, bytes }: BatchView, baseOffset: Offset, { leaderEpoch, config, now }: LeaderPlacement) {
  const lastOffset = addOffset(baseOffset, header.lastOffsetDelta);
  const nextOffset = addOffset(lastOffset, 1);
  const stamped = { ...header, baseOffset, lastOffset, nextOffset, partitionLeaderEpoch: leaderEpoch };
  stampBatch(bytes, stamped);
  const isRewritten = config.timestampType === 'LogAppendTime' && stampTimestamps(bytes, 'LogAppendTime', now);
  return isRewritten ? readBatchHeader(bytes) : stamped;
}

/**
 * Validates batches replicated from the leader: they must be complete, pass their CRC check and have increasing
 * offsets.
 */
export function placeFollowerBatches(batches: Buffer): Result<PlacedBatches> {
  return guarded(() => {
    const headers: LoggedBatch[] = [];
    for (const { header, bytes } of batchesOf(batches)) {
      if (!verifyCrc(bytes))
        return failure('CORRUPT_MESSAGE', `batch at offset ${header.baseOffset} failed its CRC check`);
      const previous = headers.at(-1);
      if (previous !== undefined && header.baseOffset < previous.nextOffset) {
        return failure(
          'OFFSET_OUT_OF_RANGE',
          `batch at offset ${header.baseOffset} is out of order: the previous batch ends at offset ${previous.lastOffset}`,
        );
      }
      headers.push(loggedBatch(header, () => bytes));
    }
    if (headers.length === 0) return failure('INVALID_RECORD', 'there are no record batches to append');
    return success({ kind: 'append' as const, bytes: batches, headers, appendTimestamp: NO_TIMESTAMP });
  });
}

/** Whether the log's producer state has all that a producer ever wrote to the partition. */
function isStateComplete(id: ProducerId, { firstNewProducerId, logEndOffset, producers }: LeaderPlacement): boolean {
  if (firstNewProducerId === undefined || id < firstNewProducerId) return false;
  return logEndOffset === 0 || !producers.mayHaveDropped;
}
