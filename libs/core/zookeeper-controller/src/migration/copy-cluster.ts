import type { MetadataRecord } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { CorruptZnode, tryReadZnode, type ClusterZnodes } from '../load/cluster-znodes';
import { loadCluster, type LoadedCluster } from '../load/load-cluster';

/**
 * Converts the znodes into the records of the migration's metadata transaction. The quorum retains its own feature
 * levels. `syncWrites` must follow before any push, because it stores the ids generated for old topics. Fails with
 * INVALID_REQUEST, naming the znode, if essential metadata is corrupt.
 */
export function copyCluster(
  cluster: ClusterZnodes,
  newTopicId: () => Uuid,
  { deleteTopicEnable = true } = {},
): Result<LoadedCluster> {
  const loaded = tryReadZnode(() => loadCluster(cluster, newTopicId, { deleteTopicEnable }));
  if (loaded instanceof CorruptZnode) return failure('INVALID_REQUEST', loaded.message);
  const records = loaded.records
    .filter(({ type }) => type !== 'FeatureLevelRecord')
    .map((record): MetadataRecord => {
      return record.type === 'RegisterBrokerRecord' ? { ...record, isMigratingZkBroker: true } : record;
    });
  return success({ records, leftOut: loaded.leftOut });
}
