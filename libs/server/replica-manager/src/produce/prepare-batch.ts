import { failure, runAtOnce, success, type Result, type Steps } from '@milena/model';
import { runInSlices, type Clock, type Compressor, type Timers } from '@milena/platform';
import {
  checkRecords,
  replaceRecords,
  stampTimestamps,
  validateProducedBatch,
  type BatchHeader,
  type BatchResult,
  type RecordRules,
} from '@milena/record-batch';
import { openRecords } from '../partition/open-records';
import type { TopicSettings } from '../partition/topic-settings';
import type { ProduceDecompression } from './produce-decompression';

/** Maximum size of the varint that precedes a record. */
const LENGTH_PREFIX_BYTES_MAX = 5;

export interface BatchPreparation {
  readonly settings: TopicSettings;
  readonly nowMs: number;
  readonly platform: { readonly clock: Clock; readonly timers: Timers };
  readonly compressor: Compressor;
  readonly decompression: ProduceDecompression;
}

/**
 * Validates a produced batch and all its records, and converts it to the stored form: the header's max timestamp is
 * corrected, and the batch is compressed according to `compression.type`. `batch` is modified in place or replaced.
 * Returns a promise, which never rejects, only if compression or decompression runs off the event loop, or if the batch
 * has so many records and headers that it is validated in slices.
 */
export function prepareBatch(
  batch: Buffer,
  preparation: BatchPreparation,
): BatchResult<Buffer> | Promise<BatchResult<Buffer>> {
  const { compressor, decompression, settings } = preparation;
  const valid = validateProducedBatch(batch, settings.messageBytesMax, settings.log.timestampType);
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
  const run = (opened: Result<Buffer>, isBorrowed: boolean) => {
    const steps = stored(batch, header, opened, preparation);
    // The next inline decompression overwrites borrowed records. They are small.
    return isBorrowed ? runAtOnce(steps) : runInSlices(preparation.platform, steps);
  };
  if (records instanceof Promise) return records.then((opened) => run(opened, false));
  return run(records, compression !== 'none');
}

/** The codec to which the topic's `compression.type` converts the batch, or undefined if it is stored as sent. */
function targetCodec(header: BatchHeader, { compression: { type } }: TopicSettings) {
  return type === 'producer' || type === header.compression ? undefined : type;
}

function* stored(
  batch: Buffer,
  header: BatchHeader,
  records: Result<Buffer>,
  preparation: BatchPreparation,
): Steps<BatchResult<Buffer> | Promise<BatchResult<Buffer>>> {
  if (!records.ok) return records;
  const checked = yield* checkRecords(records.value, header, rulesOf(preparation));
  if (!checked.ok) return checked;
  const { settings } = preparation;
  // With LogAppendTime the log sets the timestamp when it appends.
  if (settings.log.timestampType === 'CreateTime') stampTimestamps(batch, 'CreateTime', checked.value);
  const type = targetCodec(header, settings);
  return type === undefined ? success(batch) : recompress(batch, records.value, type, preparation);
}

async function recompress(
  batch: Buffer,
  records: Buffer,
  type: BatchHeader['compression'],
  { settings, compressor }: BatchPreparation,
): Promise<BatchResult<Buffer>> {
  const { messageBytesMax, compression } = settings;
  const bytes = type === 'none' ? records : await compressor.compress(type, records, compression.level);
  const replaced = replaceRecords(batch, type, bytes);
  if (replaced.length <= messageBytesMax) return success(replaced);
  const message = `The record batch of ${replaced.length} bytes (compression ${type}) exceeds max.message.bytes (${messageBytesMax}).`;
  return failure('MESSAGE_TOO_LARGE', message);
}

function rulesOf({ settings, nowMs }: BatchPreparation): RecordRules {
  return {
    mustHaveKey: settings.isCompacted,
    decompressedRecordBytesMax: settings.decompressedRecordBytesMax,
    timestampType: settings.log.timestampType,
    oldest: nowMs - settings.timestampBeforeMaxMs,
    newest: nowMs + settings.timestampAfterMaxMs,
  };
}
