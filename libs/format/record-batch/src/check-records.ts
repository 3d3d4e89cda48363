import { MalformedInput } from '@milena/bytes';
import { failure, NO_TIMESTAMP, success, type Failure, type Int64, type Steps } from '@milena/model';
import type { BatchHeader, TimestampType } from './batch-header';
import { addInt64, clampTimestamp } from './record-timestamps';
import { walkRecordsInSteps, type WalkedRecord } from './record-walk';

/** The rules that a topic's config imposes on every record. */
export interface RecordRules {
  /** Whether a key is required, as it is for compacted topics. */
  readonly mustHaveKey: boolean;
  /** `max.decompressed.message.bytes`: the size limit of a record in a compressed batch, without its length prefix. */
  readonly decompressedRecordBytesMax: number;
  /** `message.timestamp.type` of the topic. */
  readonly timestampType: TimestampType;
  /**
   * The allowed timestamp range: from `message.timestamp.before.max.ms` before now to `message.timestamp.after.max.ms`
   * after now.
   */
  readonly oldest: number;
  readonly newest: number;
}

/** A rejected record: its index in the batch and the reason (KIP-467). */
export interface RejectedRecord {
  readonly index: number;
  readonly message: string;
}

/** The error for a rejected batch, with the offending records if individual records caused it. */
export interface RejectedBatch extends Failure {
  readonly records?: readonly RejectedRecord[];
}

/** A `Result` whose error can list the offending records. */
export type BatchResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: RejectedBatch };

/** Maximum number of record errors reported for one batch, which may have millions of records. */
export const REJECTED_RECORDS_MAX = 10_000;

const NO_KEY = 'a compacted topic requires every record to have a key';
const TIMESTAMP_OUT_OF_RANGE =
  'the record timestamp is outside the range allowed by message.timestamp.before.max.ms and message.timestamp.after.max.ms';
const APPEND_TIME = 'a producer must not set the timestamp type to LogAppendTime';

function timestampError(timestamp: number, header: BatchHeader, rules: RecordRules): string | undefined {
  if (rules.timestampType === 'CreateTime' && timestamp !== NO_TIMESTAMP) {
    const isAllowed = timestamp >= rules.oldest && timestamp <= rules.newest;
    return isAllowed ? undefined : TIMESTAMP_OUT_OF_RANGE;
  }
  return header.timestampType === 'LogAppendTime' ? APPEND_TIME : undefined;
}

/**
 * Validates the uncompressed records of a batch, as Kafka's LogValidator does: they must be complete, match the
 * header's count, have consecutive offsets and satisfy the topic's rules. Returns their largest timestamp, or -1 if
 * none has one. Errors: INVALID_TIMESTAMP if any record has an invalid timestamp, otherwise INVALID_RECORD.
 */
export function* checkRecords(records: Buffer, header: BatchHeader, rules: RecordRules): Steps<BatchResult<Int64>> {
  const rejected: RejectedRecord[] = [];
  let rejectedCount = 0;
  const reject = (index: number, message: string): void => {
    rejectedCount += 1;
    if (rejectedCount <= REJECTED_RECORDS_MAX) rejected.push({ index, message });
  };
  let isUntimely = false;
  let maxTimestamp: Int64 = NO_TIMESTAMP;
  const bodyBytesMax = header.compression === 'none' ? Infinity : rules.decompressedRecordBytesMax;
  const check = ({ index, timestampDelta, hasKey, bodyBytes }: WalkedRecord): void => {
    // As in Kafka, a record that is too large fails the batch at once, and is not listed as a record error.
    if (bodyBytes > bodyBytesMax) {
      throw new MalformedInput(
        `record ${index} has ${bodyBytes} bytes when decompressed, more than max.decompressed.message.bytes (${bodyBytesMax})`,
      );
    }
    const timestamp = addInt64(header.baseTimestamp, timestampDelta);
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    if (rules.mustHaveKey && !hasKey) return reject(index, NO_KEY);
    const message = timestampError(clampTimestamp(timestamp), header, rules);
    if (message === undefined) return;
    isUntimely = true;
    reject(index, message);
  };
  try {
    yield* walkRecordsInSteps(records, header, check);
  } catch (error) {
    if (error instanceof MalformedInput) return failure('INVALID_RECORD', error.message);
    throw error;
  }
  const [first] = rejected;
  if (first === undefined) return success(maxTimestamp);
  const { error } = failure(
    isUntimely ? 'INVALID_TIMESTAMP' : 'INVALID_RECORD',
    `${rejectedCount} of ${header.recordCount} records were rejected; first error: ${first.message}`,
  );
  return { ok: false, error: { ...error, records: rejected } };
}
