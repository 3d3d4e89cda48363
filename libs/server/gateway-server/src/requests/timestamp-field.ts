import { timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { success, type Result } from '@milena/model';
import { invalidField } from './invalid-field';

/** The last millisecond of the year 9999, which is the end of the range of google.protobuf.Timestamp. */
const TIMESTAMP_MS_MAX = 253_402_300_799_999;

/** Whether a time in milliseconds since the Unix epoch is valid in Kafka and fits a google.protobuf.Timestamp. */
export function isTimestamp(ms: number): boolean {
  return ms >= 0 && ms <= TIMESTAMP_MS_MAX;
}

/** Reads the request field `field` as milliseconds since the Unix epoch. */
export function requestedTime(time: Timestamp, field: string): Result<number> {
  const ms = timestampMs(time);
  return isTimestamp(ms) ? success(ms) : invalidField(field, 'must be in the years 1970 to 9999');
}
