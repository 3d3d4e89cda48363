import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import type { World } from '../world';
import type { WatchedBroker } from './acknowledged-records';

/**
 * Marks leader epochs that begin while the running replicas have different log end offsets, so that a follower must
 * truncate or the leader may lack records. Checks no invariant.
 */
export function markUnevenElections(
  world: World,
  brokers: readonly WatchedBroker[],
  records: readonly MetadataRecord[],
  after: MetadataImage,
): void {
  for (const record of records) {
    if (record.type !== 'PartitionChangeRecord' || (record.leader ?? NO_NODE) === NO_NODE) continue;
    const topic = after.topicById(record.topicId)?.name;
    if (topic === undefined) continue;
    const at = { topic, partition: record.partitionId };
    const ends = brokers.flatMap((broker) => broker.replica(at)?.logEndOffset ?? []);
    if (new Set(ends).size > 1) world.mark('an epoch began on replicas of different length');
  }
}
