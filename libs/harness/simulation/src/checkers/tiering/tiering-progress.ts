import type { MetadataImage } from '@milena/metadata';
import { NO_EPOCH, NO_NODE, topicPartitionName } from '@milena/model';
import { batchesOf, type BatchView } from '@milena/record-batch';
import { configured } from '../../configured';
import type { BrokerNode } from '../../nodes/broker-node';
import { contentOf } from '../../read-log';
import type { TieredPartition } from './committed-remote-log';
import { isEnabled, type TieringCheckers } from './tiering-checkers';
import { chainFrom, outcomesOf } from '../batch-chain';

/** The cluster whose progress after healing is checked. */
export interface TieredCluster {
  readonly checkers: TieringCheckers;
  readonly brokers: readonly BrokerNode[];
  readonly image: MetadataImage;
  /**
   * By node id: the latest timestamp that expires in time by that broker's wall clock. After a clock has jumped, others
   * lie in its future for minutes.
   */
  readonly dueUntilMs: ReadonlyMap<number, number>;
}

/** Describes a transaction that is open although the remote log has its outcome (TS7); undefined if there is none. */
export function findLostMarker({ checkers, image }: TieredCluster): string | undefined {
  for (const { topicId, partition, remote } of checkers.partitions) {
    const { history } = remote;
    const chain = chainFrom(
      history.chainOf(image.partition(topicId, partition)?.leaderEpoch ?? -1),
      history.remoteStart,
    );
    const open = [...outcomesOf(chain)].find(([batch, outcome]) => outcome === undefined && batch.remoteOutcome);
    if (open !== undefined) return `TS7: ${history.name} lacks the marker for offset ${open[0].header.baseOffset}`;
  }
  return undefined;
}

/** Describes a replica that has not downloaded its first leader epochs (P6); undefined if there is none. */
export function findLostEpochs({ checkers, brokers }: TieredCluster): string | undefined {
  for (const tiered of checkers.partitions) {
    for (const broker of brokers) {
      const log = broker.replica(tiered);
      if (log?.topicId !== tiered.topicId || log.logStartOffset === log.logEndOffset) continue;
      if (log.epochAt(log.logStartOffset) === NO_EPOCH)
        return `P6: ${broker.host} has no leader epoch for the log start offset of ${topicPartitionName(tiered)}`;
    }
  }
  return undefined;
}

/** Describes work that an idle cluster has not done (TS8); undefined if uploads, retention and deletions are complete. */
export function findBacklog(cluster: TieredCluster): string | undefined {
  for (const partition of cluster.checkers.partitions) {
    const backlog = remoteBacklog(cluster, partition) ?? localBacklog(cluster, partition);
    if (backlog !== undefined) return `TS8: ${topicPartitionName(partition)} ${backlog}`;
  }
  const [key, ...more] = cluster.checkers.unreferencedKeys();
  if (key !== undefined) return `TS8: ${key} and ${more.length} more unreferenced objects were not deleted`;
  return cluster.image.remoteTombstones.size > 0 ? 'TS8: the tombstone of a deleted topic was not removed' : undefined;
}

function remoteBacklog(cluster: TieredCluster, tiered: TieredPartition): string | undefined {
  const { checkers, brokers, image, dueUntilMs } = cluster;
  const { topicId, topic, partition, remote } = tiered;
  const { segments, history } = remote;
  const leader = image.partition(topicId, partition)?.leader ?? NO_NODE;
  const log = brokers.find(({ nodeId }) => nodeId === leader)?.replica(tiered);
  if (log === undefined) return 'has no leader';
  const isTiered = isEnabled(image, topic);
  if (!isTiered && segments.length > 0) {
    const starts = brokers.flatMap((broker) => broker.replica(tiered)?.localLogStartOffset ?? []);
    // The replica that had the first records may have been moved away since.
    const isNeeded =
      checkers.lowestLocalStart(remote) <= history.remoteStart && history.remoteStart < Math.max(...starts);
    if (!isNeeded) return `has retained its remote log, although its replicas start at ${starts.join(', ')}`;
  }
  const isCopying = isTiered && configured(image, topic, 'remote.log.copy.disable') !== 'true';
  if (isCopying && Math.max(history.remoteEnd, log.logStartOffset) < log.logEndOffset) {
    return `is uploaded up to ${history.remoteEnd} of ${log.logEndOffset}`;
  }
  const [first, ...later] = segments;
  if (first === undefined) return undefined;
  // The segment's timestamp also covers records that were deleted before its upload.
  const timestamp = Math.min(first.retentionTimestamp, latestTimestamp(chainFrom(history.remoteLast, 0)));
  const isTooOld =
    configured(image, topic, 'retention.ms') !== undefined && timestamp <= (dueUntilMs.get(leader) ?? Infinity);
  const bytesMax = Number(configured(image, topic, 'retention.bytes') ?? Infinity);
  const isTooLarge = later.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > bytesMax;
  const isExpired = isTooOld || isTooLarge || first.endOffset <= log.logStartOffset;
  return isExpired ? `has retained the expired remote segment at ${first.baseOffset}` : undefined;
}

function localBacklog({ brokers, image, dueUntilMs }: TieredCluster, tiered: TieredPartition): string | undefined {
  const limit = (key: string): number => Number(configured(image, tiered.topic, key) ?? -2);
  const bytesMax = limit('local.retention.bytes') >= 0 ? limit('local.retention.bytes') : Infinity;
  for (const broker of brokers) {
    const log = broker.replica(tiered);
    if (log === undefined || log.topicId !== tiered.topicId || log.segmentCount < 2) continue;
    const disk = broker.machine.filesAt(log.dir);
    const [first = '', ...later] = disk
      .list(log.dir)
      .flatMap((name) => (name.endsWith('.log') ? [`${log.dir}/${name}`] : []));
    const laterBytes = later.reduce((sum, path) => sum + contentOf(disk, path).length, 0);
    // A segment with a timestamp in the future counts from its last write.
    const timestamp = Math.min(latestTimestamp([...batchesOf(contentOf(disk, first))]), disk.modifiedMs(first));
    const isTooOld = limit('local.retention.ms') >= 0 && timestamp <= (dueUntilMs.get(broker.nodeId) ?? Infinity);
    if (isTooOld || laterBytes > bytesMax) return `has ${log.segmentCount} segments on ${broker.host}`;
  }
  return undefined;
}

function latestTimestamp(batches: readonly BatchView[]): number {
  return Math.max(...batches.map(({ header }) => header.maxTimestamp));
}
