import type { MessageInitShape } from '@bufbuild/protobuf';
import type { RecordSchema } from '@milena/proto/admin/record';
import type { LazyRecord } from '@milena/record-batch';
import { isTimestamp } from '../requests/timestamp-field';
import { timestampMessage } from '../timestamp';

const RECORD_BYTES_MAX = 2 * 1024 * 1024;
/** How much of the key and of the value a larger record retains. */
const BEGINNING_BYTES = 16 * 1024;
/** What each record and each header counts beyond its size, because small ones cost mainly objects and time. */
const OVERHEAD_BYTES = 100;
/**
 * Control characters mark binary data, and U+FFFD is what invalid UTF-8 decodes to. Some protobuf libraries drop a byte
 * order mark from a string.
 */
const NOT_TEXT = /[^\P{Cc}\t\n\r]|\ufffd|^\ufeff/u;

/** A record as a response has it. It is a copy, so it retains no batch. */
export interface RecordMessage {
  readonly message: MessageInitShape<typeof RecordSchema>;
  /** What the message counts against the size of a page. */
  readonly bytes: number;
}

/** Converts a record for a response. Of a record that is too large, only the beginnings of key and value remain. */
export function recordMessage(partition: number, record: LazyRecord): RecordMessage {
  const { timestamp, sizeInBytes: sizeBytes } = record;
  const bytes = sizeBytes + OVERHEAD_BYTES * record.headerCount;
  const isTooLarge = bytes > RECORD_BYTES_MAX;
  return {
    message: {
      partitionIndex: partition,
      offset: BigInt(record.offset),
      ...(isTimestamp(timestamp) && { time: timestampMessage(timestamp) }),
      sizeBytes,
      ...(isTooLarge ? truncatedContentOf(record) : contentOf(record)),
    },
    bytes: OVERHEAD_BYTES + (isTooLarge ? 2 * BEGINNING_BYTES : bytes),
  };
}

function truncatedContentOf({ key, value }: LazyRecord) {
  return {
    contentOmitted: true,
    keyData: dataOf('key', key && beginningOf(key)),
    valueData: dataOf('value', value && beginningOf(value)),
    keySizeBytes: key?.length ?? 0,
    valueSizeBytes: value?.length ?? 0,
  };
}

/** Cuts before a UTF-8 character, which has up to three continuation bytes, so that text remains text. */
function beginningOf(bytes: Buffer): Buffer {
  let end = BEGINNING_BYTES;
  while (end > BEGINNING_BYTES - 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return bytes.subarray(0, end);
}

function contentOf(record: LazyRecord) {
  return {
    keyData: dataOf('key', record.key),
    valueData: dataOf('value', record.value),
    headers: record.headers().map(({ key, value }) => ({ key, valueData: dataOf('value', value) })),
  };
}

function dataOf<Field extends 'key' | 'value'>(field: Field, bytes: Buffer | null) {
  if (bytes === null) return { case: undefined };
  const text = bytes.toString();
  if (!NOT_TEXT.test(text)) return { case: field, value: text };
  return { case: `${field}Bytes` as const, value: new Uint8Array(bytes) };
}
