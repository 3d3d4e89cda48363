import type { RecordsBatch } from '@platformatic/kafka';
import type { ConsumedRecord } from './record-format';

const CONTROL = 0x20;
const LOG_APPEND_TIME = 0x08;

/** The partition of a batch, and the first offset to return from it. */
export interface BatchPlace {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
}

/** Returns the records of a batch from offset `from`. A control batch yields none. */
export function batchRecords(batch: RecordsBatch, { topic, partition, from }: BatchPlace): readonly ConsumedRecord[] {
  if ((batch.attributes & CONTROL) !== 0) return [];
  const isAppendTime = (batch.attributes & LOG_APPEND_TIME) !== 0;
  return batch.records
    .map(({ offsetDelta, timestampDelta, key, value, headers }) => ({
      topic,
      partition,
      offset: Number(batch.firstOffset) + offsetDelta,
      timestamp: Number(isAppendTime ? batch.maxTimestamp : batch.firstTimestamp + timestampDelta),
      key,
      value,
      headers: headers.map(([name, content]) => [name ?? Buffer.alloc(0), content] as const),
    }))
    .filter(({ offset }) => offset >= from);
}

/** Returns the next offset after a batch. It uses the header, because compaction may have removed the last records. */
export function offsetAfter(batch: RecordsBatch): number {
  return Number(batch.firstOffset) + batch.lastOffsetDelta + 1;
}
