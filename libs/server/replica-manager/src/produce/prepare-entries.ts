import { sleep, type Clock, type Compressor, type Timers } from '@milena/platform';
import { REJECTED_RECORDS_MAX, type BatchResult } from '@milena/record-batch';
import type { AppendRequest } from './append-request';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { prepareBatch } from './prepare-batch';
import type { ProduceDecompression } from './produce-decompression';

/** Maximum batches of one request that use the compressor at once, so that a large request does not starve others. */
const LANES = 2;
/** Time on the event loop after which a request yields before it validates its remaining batches. */
const SLICE_MS = 10;

/** The batches of a produce request, validated and converted to their stored form. */
export interface PreparedEntries {
  /**
   * One result per entry, in order, filled in once `ready` has settled. Undefined if this broker was not the leader.
   */
  readonly batches: readonly (BatchResult<Buffer> | undefined)[];
  /** Settles when all batches are prepared. Undefined if they were all prepared synchronously. */
  readonly ready: Promise<unknown> | undefined;
}

export interface PrepareContext {
  readonly hosted: HostedPartitions;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly compressor: Compressor;
  readonly decompression: ProduceDecompression;
}

/**
 * Prepares the batch of every partition that this broker leads. The append reports the errors for the other entries.
 */
export function prepareEntries(context: PrepareContext, { entries, onWork }: AppendRequest): PreparedEntries {
  const { hosted, clock, decompression } = context;
  const batches: (BatchResult<Buffer> | undefined)[] = [];
  const lanes: Promise<void>[] = [];
  const inSlice = createSlices(context);
  let rejectedRecordsLeft = REJECTED_RECORDS_MAX;
  for (const [index, { topicPartition, topicId, batches: bytes }] of entries.entries()) {
    const lookup = hosted.find(topicPartition, topicId);
    batches.push(undefined);
    if (!lookup.found || lookup.partition.leaderState === undefined) continue;
    const { settings } = lookup.partition;
    let workMs = 0;
    const compressor = context.compressor.timed((ms) => (workMs += ms));
    const prepare = () =>
      inSlice(() =>
        prepareBatch(bytes, { settings, nowMs: clock.wallMs(), platform: context, compressor, decompression }),
      );
    const before = lanes.length < LANES ? undefined : lanes.shift();
    const prepared = before === undefined ? prepare() : before.then(prepare);
    const take = (batch: BatchResult<Buffer>): void => {
      batches[index] = batch;
      if (!batch.ok && batch.error.records !== undefined) {
        const records = batch.error.records.slice(0, rejectedRecordsLeft);
        rejectedRecordsLeft -= records.length;
        batches[index] = { ok: false, error: { ...batch.error, records } };
      }
      // Synchronous work is already part of the request's time on the event loop, so only its waste is reported.
      if (workMs > 0 && (prepared instanceof Promise || isUnreadable(batch))) onWork(workMs, isUnreadable(batch));
    };
    if (prepared instanceof Promise) lanes.push(prepared.then(take));
    else take(prepared);
  }
  return { batches, ready: lanes.length === 0 ? undefined : Promise.all(lanes) };
}

/** Returns a function that runs work at once, or after a turn of the event loop if the work before it has used up a slice. */
function createSlices({ clock, timers }: PrepareContext) {
  let usedMs = 0;
  return function inSlice<T>(work: () => T | Promise<T>): T | Promise<T> {
    if (usedMs > SLICE_MS) {
      return sleep(timers, 0).then(() => {
        usedMs = 0;
        return inSlice(work);
      });
    }
    const beganMs = clock.monotonicMs();
    const result = work();
    usedMs += clock.monotonicMs() - beganMs;
    return result;
  };
}

/**
 * Whether a batch was corrupt or too large when decompressed. Invalid single records do not count, because well-behaved
 * clients send them too.
 */
function isUnreadable(batch: BatchResult<Buffer>): boolean {
  if (batch.ok || batch.error.records !== undefined) return false;
  return batch.error.code === 'INVALID_RECORD' || batch.error.code === 'UNKNOWN_SERVER_ERROR';
}
