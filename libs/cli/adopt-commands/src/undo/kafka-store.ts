import type { KafkaLevel } from '@milena/kafka-metadata-log';
import { createSnapshotDelta, emptyImage, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { ZERO_OFFSET } from '@milena/model';

/** The place where a stopped Kafka cluster has its metadata: ZooKeeper, or the logs of its controllers. */
export interface KafkaStore {
  readonly image: MetadataImage;
  readonly level: KafkaLevel;
  /** Applies records to the stored metadata. Throws a CommandFailure; the undo can then be repeated. */
  write(records: readonly MetadataRecord[]): Promise<void>;
}

/** Builds the image of snapshot records. */
export function imageOf(records: readonly MetadataRecord[]): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, { offset: ZERO_OFFSET, epoch: 0 });
  for (const record of records) delta.load(record);
  return delta.apply();
}
