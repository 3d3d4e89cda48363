import { MalformedInput } from '@milena/bytes';
import { failure, NO_TIMESTAMP, success, type Failure, type TimestampMs } from '@milena/model';
import type { BatchHeader, TimestampType } from './batch-header';
import { walkRecords, type WalkedRecord } from './record-walk';

/** What a topic demands of every record. */
export interface RecordRules {
  /** Compaction knows records by their keys. */
  readonly mustHaveKey: boolean;
  /** `message.timestamp.type` of the topic. */
  readonly timestampType: TimestampType;
  /** Range of `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms` around now. */
  readonly oldest: number;
  readonly newest: number;
}

/** A record that broke a rule, by its position in the batch. */
export interface RefusedRecord {
  readonly index: number;
  readonly message: string;
}

/** Why a batch is refused, with the records to blame where single ones are. */
export interface RefusedBatch extends Failure {
  readonly records?: readonly RefusedRecord[];
}

/** Like Result, with the records to blame. */
export type BatchResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: RefusedBatch };

/** Most records that one failure lists; a batch may have millions. */
export const REFUSED_RECORDS_MAX = 10_000;

const NO_KEY = 'a compacted topic takes no record without a key';
const UNTIMELY = 'the timestamp is outside the range that the topic allows';
const APPEND_TIME = 'only the broker may say that a timestamp is the time of the append';

function timestampError(timestamp: number, header: BatchHeader, rules: RecordRules): string | undefined {
  if (rules.timestampType === 'CreateTime' && timestamp !== NO_TIMESTAMP) {
    const isAllowed = timestamp >= rules.oldest && timestamp <= rules.newest && Number.isSafeInteger(timestamp);
    return isAllowed ? undefined : UNTIMELY;
  }
  return header.timestampType === 'LogAppendTime' ? APPEND_TIME : undefined;
}

/**
 * Checks the records of a batch, which stand uncompressed and alone in `records`: whole, as many as the header says, with
 * rising offsets, and each within the topic's rules. The value is their largest timestamp, -1 when none has one. Failures:
 * INVALID_RECORD, and INVALID_TIMESTAMP as soon as one record's timestamp is to blame (Kafka's LogValidator).
 */
export function checkRecords(records: Buffer, header: BatchHeader, rules: RecordRules): BatchResult<TimestampMs> {
  const refused: RefusedRecord[] = [];
  let refusedCount = 0;
  const refuse = (index: number, message: string): void => {
    refusedCount += 1;
    if (refusedCount <= REFUSED_RECORDS_MAX) refused.push({ index, message });
  };
  let isUntimely = false;
  let maxTimestamp: number = NO_TIMESTAMP;
  const check = ({ index, timestampDelta, hasKey }: WalkedRecord): void => {
    const timestamp = header.baseTimestamp + timestampDelta;
    if (timestamp > maxTimestamp && timestamp <= Number.MAX_SAFE_INTEGER) maxTimestamp = timestamp;
    if (rules.mustHaveKey && !hasKey) return refuse(index, NO_KEY);
    const message = timestampError(timestamp, header, rules);
    if (message === undefined) return;
    isUntimely = true;
    refuse(index, message);
  };
  try {
    walkRecords(records, header, check, true);
  } catch (error) {
    if (error instanceof MalformedInput) return failure('INVALID_RECORD', error.message);
    throw error;
  }
  const [first] = refused;
  if (first === undefined) return success(maxTimestamp as TimestampMs);
  const { error } = failure(
    isUntimely ? 'INVALID_TIMESTAMP' : 'INVALID_RECORD',
    `${refusedCount} of ${header.recordCount} records are refused, the first: ${first.message}`,
  );
  return { ok: false, error: { ...error, records: refused } };
}
