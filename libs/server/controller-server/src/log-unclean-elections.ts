import type { MetadataImage, MetadataRecord, PartitionChangeRecord } from '@milena/metadata';
import type { Logger } from '@milena/platform';

const NAMES_MAX = 10;

/** Logs a warning with the partitions for which a decision elects a leader uncleanly, and returns their number. */
export function logUncleanElections(logger: Logger, image: MetadataImage, records: readonly MetadataRecord[]): number {
  const elections = records.filter(isUncleanElection);
  if (elections.length === 0) return 0;
  const partitions = elections
    .slice(0, NAMES_MAX)
    .map(({ topicId, partitionId, leader }) => `${nameOf(image, topicId)}-${partitionId} to ${leader}`);
  logger.warn('unclean leader election: records may be lost', { elections: elections.length, partitions });
  return elections.length;
}

function nameOf(image: MetadataImage, topicId: string): string {
  return image.topicById(topicId)?.name ?? topicId;
}

/** A leader that is elected uncleanly is RECOVERING, whether the operator allowed it or every replica shut down uncleanly. */
function isUncleanElection(record: MetadataRecord): record is PartitionChangeRecord {
  return record.type === 'PartitionChangeRecord' && record.leaderRecoveryState === 'RECOVERING';
}
