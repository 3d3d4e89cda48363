import { offset, producerId, type Uuid } from '@milena/model';
import { imageRecords } from './image-records';
import type { MetadataImage } from './metadata-image';
import type { MetadataRecord } from './metadata-record';

/** How far a quorum recovery raises leader and partition epochs. They have 31 bits, which allows 2,000 recoveries. */
const EPOCH_STEP = 1_000_000;
/** How many producer ids a quorum recovery skips: a million blocks. */
const PRODUCER_ID_STEP = 1_000_000_000;

/**
 * The snapshot records with which a recovered quorum starts (decision 24): those of `source`, with the epochs of every
 * partition and the next producer id far above any that the lost quorum can have issued. Partition logs and clients
 * still hold those. `abandoned` are the images of logs with changes that the recovery leaves out.
 */
export function* recoveredRecords(
  source: MetadataImage,
  abandoned: readonly MetadataImage[],
): Iterable<MetadataRecord> {
  const images = [source, ...abandoned];
  const raised = (topicId: Uuid, index: number, field: 'leaderEpoch' | 'partitionEpoch'): number =>
    Math.max(...images.map((image) => image.partition(topicId, index)?.[field] ?? 0)) + EPOCH_STEP;
  for (const record of imageRecords(source)) {
    if (record.type === 'PartitionRecord') {
      const { topicId, partitionId } = record;
      yield {
        ...record,
        leaderEpoch: raised(topicId, partitionId, 'leaderEpoch'),
        partitionEpoch: raised(topicId, partitionId, 'partitionEpoch'),
      };
    } else if (record.type !== 'ProducerIdsRecord') yield withMirroringPaused(record);
  }
  const nextProducerId = producerId(Math.max(...images.map((image) => image.nextProducerId)) + PRODUCER_ID_STEP);
  // Without `deletedTopics`: the old producers may have written to topics that the recovery has lost.
  yield { type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: offset(0), nextProducerId };
}

/**
 * The lost quorum may have made a mirror writable. Its log then has local records, which mirroring would truncate or
 * continue with the source's. Only an operator can know, so nothing is mirrored until the link is resumed.
 */
function withMirroringPaused(record: MetadataRecord): MetadataRecord {
  if (record.type === 'MirrorLinkRecord' && (record.state === 'active' || record.state === 'promoting')) {
    const { promotion: _promotion, ...link } = record;
    return { ...link, state: 'paused', version: link.version + 1 };
  }
  if (record.type === 'MirrorTopicRecord' && (record.state === 'mirroring' || record.state === 'promoting'))
    return { ...record, state: 'paused', promotion: undefined, version: record.version + 1 };
  return record;
}
