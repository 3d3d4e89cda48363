import type { AbandonedReplicas } from '@milena/broker-server';
import { decodeMetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import { metadataDir, storedRecords, UnreadableMetadataLog } from '@milena/raft-driver';

/** The directory into which the operator moves a metadata log that a quorum recovery has left out (decision 24). */
const abandonedDir = (logDir: string): string => `${logDir}/abandoned`;

/** Reads the replica assignments of the metadata log that the operator has given up, as far as it is readable. */
export function readAbandonedReplicas({ disk, logger }: Platform, logDir: string): AbandonedReplicas | undefined {
  const directory = abandonedDir(logDir);
  if (!disk.exists(metadataDir(directory))) return undefined;
  const topics = new Map<Uuid, (readonly number[])[]>();
  try {
    for (const { content } of storedRecords(disk, directory)) {
      const record = Buffer.isBuffer(content) ? decodeMetadataRecord(content) : undefined;
      if (record?.type !== 'PartitionRecord' && record?.type !== 'PartitionChangeRecord') continue;
      const partitions = topics.get(record.topicId) ?? [];
      if (record.replicas !== undefined) partitions[record.partitionId] = record.replicas;
      topics.set(record.topicId, partitions);
    }
  } catch (error) {
    if (!(error instanceof UnreadableMetadataLog)) throw error;
    logger.error('failed to read the abandoned metadata log; reassigned partitions may be served empty', { error });
  }
  return topics;
}

/** Renames the abandoned log once the broker has checked its replicas against it, so that no later start does. */
export function retireAbandonedMetadata({ disk, clock, logger }: Platform, logDir: string): void {
  const directory = abandonedDir(logDir);
  if (!disk.exists(metadataDir(directory))) return;
  const renamed = `${directory}.${clock.wallMs()}`;
  disk.rename(directory, renamed);
  logger.info('the abandoned metadata log is no longer needed and may be deleted', { directory: renamed });
}
