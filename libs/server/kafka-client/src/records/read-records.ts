import { MalformedInput } from '@milena/bytes';
import { failure, success, topicPartitionName, type Result, type TopicPartition } from '@milena/model';
import type { Compressor } from '@milena/platform';
import {
  BATCH_HEADER_BYTES,
  decodeRecords,
  lazyRecords,
  replaceRecords,
  STORED_RECORDS_BYTES_MAX,
  type BatchHeader,
  type BatchView,
  type LogRecord,
} from '@milena/record-batch';
import { CANCELLED } from '../cancellation';
import { invalidBatch } from './fetched-batches';
import type { Fetcher } from './fetcher';

/** The most records and headers that are decoded at once. Each takes about 150 bytes of heap, and may take two bytes in the batch. */
const BATCH_ELEMENTS_MAX = 2_000_000;
/** A batch with more than `BATCH_ELEMENTS_MAX` is read in parts of about this many records and headers. */
const PART_ELEMENTS = 100_000;

/** Consecutive records of a batch, and the offset that follows them. */
interface BatchPart {
  readonly records: readonly LogRecord[];
  readonly nextOffset: number;
}

/** The offsets of a partition from `from` up to, but not including, `until`, which may be Infinity. */
export interface OffsetRange extends TopicPartition {
  readonly from: number;
  readonly until: number;
}

/**
 * Reads the records in a range, without control records and without those that the fetcher marks as aborted. Calls
 * `onRecords` for each batch, or each part of a huge one, in order, with the offset that follows it; a call may have no
 * records. Resolves at the end of the range, at a failure, or when the fetcher is cancelled.
 */
export async function readRecords(
  fetcher: Fetcher,
  range: OffsetRange,
  onRecords: (records: readonly LogRecord[], nextOffset: number) => void | Promise<void>,
): Promise<Result<void>> {
  const { compressor } = fetcher.client.options.platform;
  // Only the leader can tell whether an offset beyond the range is also beyond the log.
  if (range.from > range.until) return fetcher.fetch(range, range.from, () => Promise.resolve(success(undefined)));
  for (let next = range.from; next < range.until;) {
    const from = next;
    const read = await fetcher.fetch(range, from, async ({ batches, nextOffset }): Promise<Result<number>> => {
      for (const batch of batches) {
        const { header } = batch;
        if (header.baseOffset >= range.until) break;
        const isHidden = batch.isAborted || header.isControl || header.recordCount === 0;
        const parts = isHidden
          ? success([{ records: [], nextOffset: header.nextOffset }])
          : await decodeBatch(batch, range, compressor, partsOf);
        if (!parts.ok) return parts;
        for (const part of parts.value) {
          if (fetcher.options.signal.aborted) return CANCELLED;
          const wanted = part.records.filter(({ offset }) => offset >= from && offset < range.until);
          await onRecords(wanted, Math.min(Math.max(from, part.nextOffset), range.until));
          if (part.nextOffset >= range.until) break;
        }
      }
      return success(nextOffset);
    });
    if (!read.ok && read.error.code === 'OFFSET_OUT_OF_RANGE')
      return failure(
        read.error.code,
        `offset ${from} is not in the log of ${topicPartitionName(range)}; records may have been deleted`,
      );
    if (!read.ok) return read;
    next = read.value;
  }
  return success(undefined);
}

/** Decompresses and decodes a batch. Fails with INVALID_RECORD if it is corrupt, or has over 2 million records and headers. */
export function recordsOf(
  batch: BatchView,
  partition: TopicPartition,
  compressor: Compressor,
): Promise<Result<readonly LogRecord[]>> {
  return decodeBatch(batch, partition, compressor, (header, bytes) => {
    if (!hasTooManyElements(header, bytes.subarray(BATCH_HEADER_BYTES))) return decodeRecords(bytes);
    throw new MalformedInput(`it has more than ${BATCH_ELEMENTS_MAX} records and headers`);
  });
}

/** Calls `decode` with the uncompressed batch. Fails with INVALID_RECORD if that throws MalformedInput. */
async function decodeBatch<Value>(
  { header, bytes }: BatchView,
  partition: TopicPartition,
  compressor: Compressor,
  decode: (header: BatchHeader, batch: Buffer) => Value,
): Promise<Result<Value>> {
  let batch = bytes;
  if (header.compression !== 'none') {
    const compressed = bytes.subarray(BATCH_HEADER_BYTES);
    const records = await compressor.decompress(header.compression, compressed, STORED_RECORDS_BYTES_MAX);
    if (typeof records === 'string')
      return invalidBatch(partition, header.baseOffset, `the ${header.compression} data is ${records}`);
    batch = replaceRecords(bytes, 'none', records);
  }
  try {
    return success(decode(header, batch));
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return invalidBatch(partition, header.baseOffset, error.message);
  }
}

/** Checks all records of an uncompressed batch, so that reading its parts cannot fail. Throws MalformedInput. */
function partsOf(header: BatchHeader, batch: Buffer): Iterable<BatchPart> {
  const bytes = batch.subarray(BATCH_HEADER_BYTES);
  if (!hasTooManyElements(header, bytes)) return [{ records: decodeRecords(batch), nextOffset: header.nextOffset }];
  for (const record of lazyRecords(header, bytes)) {
    if (record.headerCount >= BATCH_ELEMENTS_MAX)
      throw new MalformedInput(`a record has ${BATCH_ELEMENTS_MAX} headers or more`);
    record.headers();
  }
  return lazyParts(header, bytes);
}

function* lazyParts(header: BatchHeader, bytes: Buffer): Generator<BatchPart, void, undefined> {
  let records: LogRecord[] = [];
  let count = 0;
  for (const record of lazyRecords(header, bytes)) {
    const { offset, timestamp, key, value } = record;
    if (count >= PART_ELEMENTS) {
      yield { records, nextOffset: offset };
      records = [];
      count = 0;
    }
    records.push({ offset, timestamp, key, value, headers: record.headers() });
    count += 1 + record.headerCount;
  }
  yield { records, nextOffset: header.nextOffset };
}

/** A few compressed kilobytes, which any producer can send, could otherwise exhaust the heap. */
function hasTooManyElements(header: BatchHeader, records: Buffer): boolean {
  if (records.length <= 2 * BATCH_ELEMENTS_MAX) return false;
  let count = 0;
  for (const { headerCount } of lazyRecords(header, records)) {
    count += 1 + Math.max(0, headerCount);
    if (count > BATCH_ELEMENTS_MAX) return true;
  }
  return false;
}
