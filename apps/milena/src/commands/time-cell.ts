import { timestampDate, type Timestamp } from '@bufbuild/protobuf/wkt';

/** Formats an optional time for a table. */
export function timeCell(time: Timestamp | undefined): string {
  return time === undefined ? '-' : timestampDate(time).toISOString();
}
