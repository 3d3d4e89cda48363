import type { MessageInitShape } from '@bufbuild/protobuf';
import type { RecordSchema } from '@milena/proto/admin/record';
import type { LazyRecord } from '@milena/record-batch';
import { isTimestamp } from '../requests/timestamp-field';
import { timestampMessage } from '../timestamp';
import type { RecordTest } from './record-filter';

/** A page ends at this size. With one more record of the largest size, it fits gRPC's default limit of 4 MiB. */
const PAGE_BYTES = 1024 * 1024;
const RECORD_BYTES_MAX = 2 * 1024 * 1024;
/** What each record and each header counts beyond its size, because small ones cost mainly objects and time. */
const OVERHEAD_BYTES = 100;
/**
 * Control characters mark binary data, and U+FFFD is what invalid UTF-8 decodes to. Some protobuf libraries drop a byte
 * order mark from a string.
 */
const NOT_TEXT = /[^\P{Cc}\t\n\r]|\ufffd|^\ufeff/u;

type RecordMessage = MessageInitShape<typeof RecordSchema>;

/** When a page is full. A limit that is not set does not apply. */
export interface PageLimits {
  readonly records?: number;
  readonly scannedRecords?: number;
  readonly scannedBytes?: number;
}

/** Collects the records of one response. It copies them, so that it retains no batch. */
export class RecordPage {
  readonly records: RecordMessage[] = [];
  scannedRecords = 0;
  scannedBytes = 0;
  /** Number of records that were too large for the filter. */
  skippedRecords = 0;
  #bytes = 0;

  constructor(
    private readonly limits: PageLimits,
    private readonly filter: RecordTest | undefined,
  ) {}

  get isFull(): boolean {
    const { records = Infinity, scannedRecords = Infinity, scannedBytes = Infinity } = this.limits;
    const isSpent = this.scannedRecords >= scannedRecords || this.scannedBytes >= scannedBytes;
    return isSpent || this.records.length >= records || this.#bytes >= PAGE_BYTES;
  }

  /** Counts a record as scanned, and adds it if it matches the filter. */
  scan(partition: number, record: LazyRecord): void {
    const { timestamp, sizeInBytes: sizeBytes } = record;
    this.scannedRecords += 1;
    this.scannedBytes += sizeBytes;
    const matches = this.filter === undefined || this.filter(record);
    if (matches === undefined) this.skippedRecords += 1;
    if (matches !== true) return;
    const bytes = sizeBytes + OVERHEAD_BYTES * record.headerCount;
    const contentOmitted = bytes > RECORD_BYTES_MAX;
    this.#bytes += OVERHEAD_BYTES + (contentOmitted ? 0 : bytes);
    this.records.push({
      partitionIndex: partition,
      offset: BigInt(record.offset),
      ...(isTimestamp(timestamp) && { time: timestampMessage(timestamp) }),
      sizeBytes,
      ...(contentOmitted ? { contentOmitted } : contentOf(record)),
    });
  }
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
