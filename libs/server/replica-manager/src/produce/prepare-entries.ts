import type { Clock, Compressor, Timers } from '@milena/platform';
import { REFUSED_RECORDS_MAX, type BatchResult } from '@milena/record-batch';
import type { AppendRequest } from './append-request';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { prepareBatch } from './prepare-batch';

/** Of one request so many wait for the compressor at a time: other requests come between, however many batches it has. */
const LANES = 2;
/** Time on the event loop after which the remaining batches of a request wait for its next turn. */
const SLICE_MS = 10;

/** The batches of a request, checked and as their topics store them. */
export interface PreparedEntries {
  /** In the order of the entries, complete once `ready` has settled; undefined where this broker did not lead. */
  readonly batches: readonly (BatchResult<Buffer> | undefined)[];
  /** Undefined when all batches are ready at once. */
  readonly ready: Promise<unknown> | undefined;
}

/** What preparing depends on. */
export interface PrepareContext {
  readonly hosted: HostedPartitions;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly compressor: Compressor;
}

/** Prepares every entry for a partition that this broker leads; what becomes of the others the append tells. */
export function prepareEntries(context: PrepareContext, { entries, onWork }: AppendRequest): PreparedEntries {
  const { hosted, clock } = context;
  const batches: (BatchResult<Buffer> | undefined)[] = [];
  const lanes: Promise<void>[] = [];
  const inSlice = createSlices(context);
  let refusedRecordsLeft = REFUSED_RECORDS_MAX;
  for (const [index, { topicPartition, topicId, batches: bytes }] of entries.entries()) {
    const lookup = hosted.find(topicPartition, topicId);
    batches.push(undefined);
    if (!lookup.found || lookup.partition.leaderState === undefined) continue;
    const { settings } = lookup.partition;
    let workMs = 0;
    const compressor = context.compressor.timed((ms) => (workMs += ms));
    const prepare = () => inSlice(() => prepareBatch(bytes, { settings, nowMs: clock.wallMs(), compressor }));
    const before = lanes.length < LANES ? undefined : lanes.shift();
    const prepared = before === undefined ? prepare() : before.then(prepare);
    const take = (batch: BatchResult<Buffer>): void => {
      batches[index] = batch;
      if (!batch.ok && batch.error.records !== undefined) {
        const records = batch.error.records.slice(0, refusedRecordsLeft);
        refusedRecordsLeft -= records.length;
        batches[index] = { ok: false, error: { ...batch.error, records } };
      }
      if (workMs > 0) onWork?.(workMs, isUnreadable(batch));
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
      return new Promise<void>((resolve) => timers.after(0, resolve)).then(() => {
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

/** Whether it held too much, or no records. Single records that a topic does not take are a mistake of sound clients. */
function isUnreadable(batch: BatchResult<Buffer>): boolean {
  if (batch.ok || batch.error.records !== undefined) return false;
  return batch.error.code === 'INVALID_RECORD' || batch.error.code === 'UNKNOWN_SERVER_ERROR';
}
