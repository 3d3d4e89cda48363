import type { Duration, Timestamp } from '@bufbuild/protobuf/wkt';

/** The last millisecond of the year 9999, which is the end of the range of google.protobuf.Timestamp. */
const TIMESTAMP_MS_MAX = 253_402_300_799_999;

/** Whether a time in milliseconds since the Unix epoch is valid in Kafka and fits a google.protobuf.Timestamp. */
export function isTimestamp(ms: number): boolean {
  return ms >= 0 && ms <= TIMESTAMP_MS_MAX;
}

/**
 * Converts a time or a duration of a request to milliseconds. The rules of the request bound only `seconds`, so the
 * result is clamped, in case `nanos` is out of range.
 */
export function requestedMs({ seconds, nanos }: Timestamp | Duration): number {
  return Math.max(0, Math.min(Number(seconds) * 1000 + Math.round(nanos / 1e6), Number.MAX_SAFE_INTEGER));
}
