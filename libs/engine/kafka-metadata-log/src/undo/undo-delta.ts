import {
  createDelta,
  createSnapshotDelta,
  imageRecords,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  type PartitionRecord,
} from '@milena/metadata';
import { addOffset } from '@milena/model';

const partitionKey = ({ topicId, partitionId }: PartitionRecord): string => `${topicId}-${partitionId}`;

/**
 * Returns the delta that applies the records of an undo plan to Kafka's image. Kafka lets a PartitionRecord replace a
 * partition and Milena's log does not, so the result is loaded as a snapshot.
 */
export function undoDelta(kafka: MetadataImage, records: readonly MetadataRecord[]): MetadataDelta {
  const replaced = new Map<string, PartitionRecord>();
  const others = createDelta(kafka);
  let { offset } = kafka.provenance;
  for (const record of records) {
    offset = addOffset(offset, 1);
    const isReplacement =
      record.type === 'PartitionRecord' && kafka.partition(record.topicId, record.partitionId) !== undefined;
    if (isReplacement) replaced.set(partitionKey(record), record);
    else others.replay(record, offset, 0);
  }
  const delta = createSnapshotDelta(kafka, { offset, epoch: 0 });
  for (const record of imageRecords(others.apply())) {
    delta.load(record.type === 'PartitionRecord' ? (replaced.get(partitionKey(record)) ?? record) : record);
  }
  // A snapshot has no removals, and the writes to ZooKeeper are found by these records.
  for (const record of others.clientRecords) delta.load(record);
  return delta;
}
