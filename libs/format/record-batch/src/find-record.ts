import { addOffset, type Offset, type TimestampMs } from '@milena/model';
import type { BatchHeader } from './batch-header';
import { addInt64, clampTimestamp } from './record-timestamps';
import { walkRecords } from './record-walk';

/** The offset and timestamp of a record. */
export interface RecordOffsetAndTimestamp {
  readonly offset: Offset;
  readonly timestamp: TimestampMs;
}

/**
 * Finds the first record of a batch that satisfies `isWanted`. `records` is the batch's uncompressed records section.
 * Throws MalformedInput like `walkRecords`.
 */
export function findRecord(
  header: BatchHeader,
  records: Buffer,
  isWanted: (place: RecordOffsetAndTimestamp) => boolean,
): RecordOffsetAndTimestamp | undefined {
  let found: RecordOffsetAndTimestamp | undefined;
  walkRecords(records, header, ({ offsetDelta, timestampDelta }) => {
    const isStamped = header.timestampType === 'LogAppendTime';
    const timestamp = isStamped ? header.maxTimestamp : clampTimestamp(addInt64(header.baseTimestamp, timestampDelta));
    const place = { offset: addOffset(header.baseOffset, offsetDelta), timestamp };
    if (isWanted(place)) found = place;
    return found !== undefined;
  });
  return found;
}
