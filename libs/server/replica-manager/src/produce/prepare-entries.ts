import { sleep } from '@milena/platform';
import { REJECTED_RECORDS_MAX, type BatchResult, type BatchView } from '@milena/record-batch';
import type { TopicSettings } from '../replica/topic-settings';
import type { AppendRequest } from './append-request';
import type { PendingAppend } from './pending-append';
import { prepareBatch, type PrepareContext } from './prepare-batch';
import { SchemaCheck, type SubjectIds } from './schema-check';

/** Maximum batches of one request that use the compressor at once, so that a large request does not starve others. */
const LANES = 2;
/** Time on the event loop after which a request yields before it validates its remaining batches. */
const SLICE_MS = 10;

/** The parts of a broker that prepare the entries of a request. */
export interface EntriesContext extends PrepareContext {
  readonly subjectIds: SubjectIds;
}

/**
 * Sets `batch` of every entry whose partition this broker leads. Returns a promise that resolves when all are set, or
 * undefined if they were all prepared synchronously.
 */
export function prepareEntries(
  context: EntriesContext,
  appends: readonly PendingAppend[],
  { onWork }: AppendRequest,
): Promise<unknown> | undefined {
  const preparation = new RequestPreparation(context, onWork);
  const lanes: Promise<void>[] = [];
  for (const append of appends) {
    const { lookup } = append;
    if (!lookup.found || lookup.partition.leaderState === undefined) continue;
    const { settings } = lookup.partition;
    const before = lanes.length < LANES ? undefined : lanes.shift();
    const preparing =
      before?.then(() => preparation.prepare(append, settings, true)) ?? preparation.prepare(append, settings, false);
    if (preparing !== undefined) lanes.push(preparing);
  }
  return lanes.length === 0 ? undefined : Promise.all(lanes);
}

/** Prepares batches within the limits that those of one request share: the time slice and the number of record errors. */
class RequestPreparation {
  #usedMs = 0;
  #rejectedRecordsLeft = REJECTED_RECORDS_MAX;

  constructor(
    private readonly context: EntriesContext,
    private readonly onWork: AppendRequest['onWork'],
  ) {}

  /**
   * Prepares one batch, after a turn of the event loop if the slice is used up. `hasWaited` means that the request has
   * yielded to the event loop before this call.
   */
  prepare(append: PendingAppend, settings: TopicSettings, hasWaited: boolean): Promise<void> | undefined {
    const { clock, timers, decompression, subjectIds } = this.context;
    if (this.#usedMs > SLICE_MS) {
      return sleep(timers, 0).then(() => {
        this.#usedMs = 0;
        return this.prepare(append, settings, true);
      });
    }
    let workMs = 0;
    const compressor = this.context.compressor.timed((ms) => (workMs += ms));
    const beganMs = clock.monotonicMs();
    const { topicPartition, batches } = append.entry;
    if (settings.validatedParts.length > 0)
      append.schemaChecks = settings.validatedParts.map(
        (part) => new SchemaCheck(subjectIds, topicPartition.topic, part),
      );
    const { schemaChecks } = append;
    const prepared = prepareBatch(batches, { clock, timers, compressor, decompression, settings, schemaChecks });
    this.#usedMs += clock.monotonicMs() - beganMs;
    if (prepared instanceof Promise) return prepared.then((batch) => this.#finish(append, batch, workMs, true));
    this.#finish(append, prepared, workMs, hasWaited);
    return undefined;
  }

  #finish(append: PendingAppend, batch: BatchResult<BatchView>, workMs: number, hasWaited: boolean): void {
    append.batch = batch;
    if (!batch.ok && batch.error.records !== undefined) {
      const records = batch.error.records.slice(0, this.#rejectedRecordsLeft);
      this.#rejectedRecordsLeft -= records.length;
      append.batch = { ok: false, error: { ...batch.error, records } };
    }
    // Work before the first wait is already part of the request's time on the event loop, so only its waste is reported.
    if (workMs > 0 && (hasWaited || isUnreadable(batch))) this.onWork(workMs, isUnreadable(batch));
  }
}

/**
 * Whether a batch was corrupt or too large when decompressed. Invalid single records do not count, because well-behaved
 * clients send them too.
 */
function isUnreadable(batch: BatchResult<BatchView>): boolean {
  if (batch.ok || batch.error.records !== undefined) return false;
  return batch.error.code === 'INVALID_RECORD' || batch.error.code === 'UNKNOWN_SERVER_ERROR';
}
