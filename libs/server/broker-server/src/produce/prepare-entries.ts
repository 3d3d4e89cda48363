import type { Clock, Compressor } from '@milena/platform';
import type { BatchResult } from '@milena/record-batch';
import type { AppendRequest } from './append-request';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { prepareBatch } from './prepare-batch';

/** Of one request so many wait for the compressor at a time: other requests come between, however many batches it has. */
const LANES = 2;

/** The batches of a request, checked and as their topics store them. */
export interface PreparedEntries {
  /** In the order of the entries, complete once `ready` has settled; undefined where this broker did not lead. */
  readonly batches: readonly (BatchResult<Buffer> | undefined)[];
  /** Undefined when nothing is decompressed or compressed, and all is ready. */
  readonly ready: Promise<unknown> | undefined;
}

/** What preparing depends on. */
export interface PrepareContext {
  readonly hosted: HostedPartitions;
  readonly clock: Clock;
  readonly compressor: Compressor;
}

/** Prepares every entry for a partition that this broker leads; what becomes of the others the append tells. */
export function prepareEntries(context: PrepareContext, { entries, onWork }: AppendRequest): PreparedEntries {
  const { hosted, clock } = context;
  const batches: (BatchResult<Buffer> | undefined)[] = [];
  const lanes: Promise<void>[] = [];
  for (const [index, { topicPartition, topicId, batches: bytes }] of entries.entries()) {
    const lookup = hosted.find(topicPartition, topicId);
    batches.push(undefined);
    if (!lookup.found || lookup.partition.leaderState === undefined) continue;
    const { settings } = lookup.partition;
    let workMs = 0;
    const compressor = context.compressor.timed((ms) => (workMs += ms));
    const prepare = () => prepareBatch(bytes, { settings, nowMs: clock.wallMs(), compressor });
    const before = lanes.length < LANES ? undefined : lanes.shift();
    const prepared = before === undefined ? prepare() : before.then(prepare);
    const take = (batch: BatchResult<Buffer>): void => {
      batches[index] = batch;
      if (workMs > 0) onWork?.(workMs, isUnreadable(batch));
    };
    if (prepared instanceof Promise) lanes.push(prepared.then(take));
    else take(prepared);
  }
  return { batches, ready: lanes.length === 0 ? undefined : Promise.all(lanes) };
}

/** Whether it held too much, or no records. Single records that a topic does not take are a mistake of sound clients. */
function isUnreadable(batch: BatchResult<Buffer>): boolean {
  if (batch.ok || batch.error.records !== undefined) return false;
  return batch.error.code === 'INVALID_RECORD' || batch.error.code === 'UNKNOWN_SERVER_ERROR';
}
