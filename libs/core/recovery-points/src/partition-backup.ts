import type { Offset, RemoteLogState, Uuid } from '@milena/model';

/** What a recovery point has of one protected partition. */
export type PartitionBackup = TieredBackup | CompactedBackup;

interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** The remote log of a tiered partition when its records of the point were uploaded. */
interface TieredBackup extends PartitionId {
  readonly kind: 'tiered';
  readonly state: RemoteLogState;
}

/** The committed batches of a compacted partition, with their offsets, tombstones and transaction markers. */
export interface CompactedBackup extends PartitionId {
  readonly kind: 'compacted';
  /** The log start offset and the high watermark. */
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The leader epoch of the last offset, or -1. */
  readonly lastEpoch: number;
  /** When the whole log was last uploaded, in milliseconds since 1970, and up to which offset it was compacted then. */
  readonly fullUploadMs: number;
  readonly compactedOffset: Offset;
  /** Without gap or overlap, from at most `startOffset` to `endOffset`. Empty if those are equal. */
  readonly segments: readonly BackupSegment[];
}

/** One object with the batches that a compacted partition had at the offsets [baseOffset, endOffset) when it was read. */
export interface BackupSegment {
  /** The last part of the object's key. */
  readonly name: string;
  readonly baseOffset: Offset;
  readonly endOffset: Offset;
  /** The size of the batches, and that of the object. */
  readonly batchBytes: number;
  readonly objectBytes: number;
}

/** Returns the offsets [startOffset, endOffset) that a backup has. */
export function backupRange(backup: PartitionBackup): Pick<RemoteLogState, 'startOffset' | 'endOffset'> {
  return backup.kind === 'tiered' ? backup.state : backup;
}

/** Returns a key for maps of partitions. */
export function partitionKey({ topicId, partition }: PartitionId): string {
  return `${topicId}/${partition}`;
}
