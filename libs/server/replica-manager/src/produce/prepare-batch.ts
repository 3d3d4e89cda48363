import { failure, runAtOnce, success, type Int64, type Result, type Steps } from '@milena/model';
import { runInSlices, type Clock, type Compressor, type Timers } from '@milena/platform';
import {
  checkRecords,
  readBatchHeader,
  replaceRecords,
  stampTimestamps,
  validateProducedBatch,
  type BatchHeader,
  type BatchResult,
  type BatchView,
  type RecordRules,
} from '@milena/record-batch';
import { openRecords } from '../partition/open-records';
import type { TopicSettings } from '../replica/topic-settings';
import type { ProduceDecompression } from './produce-decompression';
import type { SchemaCheck } from './schema-check';

/** Maximum size of the varint that precedes a record. */
const LENGTH_PREFIX_BYTES_MAX = 5;

/** The parts of a broker that validate batches. */
export interface PrepareContext {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly compressor: Compressor;
  readonly decompression: ProduceDecompression;
}

export interface BatchPreparation extends PrepareContext {
  readonly settings: TopicSettings;
  /** The checks that scan the records once these are known to be well-formed. */
  readonly schemaChecks: readonly SchemaCheck[] | undefined;
}

type Prepared = BatchResult<BatchView> | Promise<BatchResult<BatchView>>;

/**
 * Validates a produced batch and all its records, and converts it to the stored form: the header's max timestamp is
 * corrected, and the batch is compressed according to `compression.type`. `batch` is modified in place or replaced.
 * Returns a promise, which never rejects, only if compression or decompression runs off the event loop, or if the batch
 * has so many records and headers that it is validated in slices.
 */
export function prepareBatch(batch: Buffer, preparation: BatchPreparation): Prepared {
  const { compressor, decompression, settings } = preparation;
  const valid = validateProducedBatch(batch, settings.messageBytesMax);
  if (!valid.ok) return valid;
  const header = valid.value;
  const { compression } = header;
  // Beyond this size one of the records is too large, so decompression can stop early.
  const allowedBytes = header.recordCount * (settings.decompressedRecordBytesMax + LENGTH_PREFIX_BYTES_MAX);
  const recordsBytesMax = Math.min(settings.recordsBytesMax, allowedBytes);
  // Recompression reads the records later, so it cannot borrow them.
  const inline = targetCodec(header, settings) === undefined ? decompression : undefined;
  const records = openRecords(batch, { compressor, compression, recordsBytesMax, inline });
  if (compression !== 'none') decompression.count(!(records instanceof Promise));
  const view = { header, bytes: batch };
  if (records instanceof Promise) return records.then((opened) => checkAndStore(view, opened, preparation, false));
  return checkAndStore(view, records, preparation, compression !== 'none');
}

/** The codec to which the topic's `compression.type` converts the batch, or undefined if it is stored as sent. */
function targetCodec(header: BatchHeader, { compression: { type } }: TopicSettings) {
  return type === 'producer' || type === header.compression ? undefined : type;
}

function checkAndStore(
  batch: BatchView,
  records: Result<Buffer>,
  preparation: BatchPreparation,
  isBorrowed: boolean,
): Prepared {
  if (!records.ok) return records;
  const { schemaChecks } = preparation;
  const checking = checkRecords(records.value, batch.header, rulesOf(preparation));
  const steps = schemaChecks === undefined ? checking : thenScan(checking, schemaChecks, records.value, batch.header);
  // The next inline decompression overwrites borrowed records. They are small.
  const checked = isBorrowed ? runAtOnce(steps) : runInSlices(preparation, steps);
  if (checked instanceof Promise) return checked.then((result) => stored(batch, records.value, result, preparation));
  return stored(batch, records.value, checked, preparation);
}

function* thenScan(
  checking: Steps<BatchResult<Int64>>,
  checks: readonly SchemaCheck[],
  records: Buffer,
  header: BatchHeader,
): Steps<BatchResult<Int64>> {
  const checked = yield* checking;
  if (checked.ok) for (const check of checks) yield* check.scan(records, header);
  return checked;
}

function stored(
  batch: BatchView,
  records: Buffer,
  maxTimestamp: BatchResult<Int64>,
  preparation: BatchPreparation,
): Prepared {
  if (!maxTimestamp.ok) return maxTimestamp;
  const { bytes, header } = batch;
  const { settings } = preparation;
  // With LogAppendTime the log sets the timestamp when it appends.
  const isCorrected =
    settings.log.timestampType === 'CreateTime' && stampTimestamps(bytes, 'CreateTime', maxTimestamp.value);
  const type = targetCodec(header, settings);
  if (type !== undefined) return recompress(bytes, records, type, preparation);
  return success(isCorrected ? { header: readBatchHeader(bytes), bytes } : batch);
}

async function recompress(
  batch: Buffer,
  records: Buffer,
  type: BatchHeader['compression'],
  { settings, compressor }: BatchPreparation,
): Promise<BatchResult<BatchView>> {
  const { messageBytesMax, compression } = settings;
  const bytes = type === 'none' ? records : await compressor.compress(type, records, compression.level);
  const replaced = replaceRecords(batch, type, bytes);
  if (replaced.length <= messageBytesMax) return success({ header: readBatchHeader(replaced), bytes: replaced });
  const message = `The record batch of ${replaced.length} bytes (compression ${type}) exceeds max.message.bytes (${messageBytesMax}).`;
  return failure('MESSAGE_TOO_LARGE', message);
}

function rulesOf({ settings, clock }: BatchPreparation): RecordRules {
  const nowMs = clock.wallMs();
  return {
    mustHaveKey: settings.isCompacted,
    decompressedRecordBytesMax: settings.decompressedRecordBytesMax,
    timestampType: settings.log.timestampType,
    oldest: nowMs - settings.timestampBeforeMaxMs,
    newest: nowMs + settings.timestampAfterMaxMs,
  };
}
