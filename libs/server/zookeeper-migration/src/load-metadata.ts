import { abortRecords, decide, migrationLoadBatches } from '@milena/controller';
import { randomUuid, success, type Result } from '@milena/model';
import type { CallOrigin } from '@milena/platform';
import { copyCluster, type ClusterZnodes } from '@milena/zookeeper-controller';
import type { MigrationDriverOptions } from './migration-driver-options';

/** Time that one batch may take to commit. The cluster has no controller meanwhile, but starting over is no faster. */
const BATCH_TIMEOUT_MS = 60_000;

/**
 * Copies the cluster's metadata into the metadata log, in one transaction that ends in state MIGRATION. Resolves when
 * the transaction is committed. After a failure it is aborted, unless its last batch was appended.
 */
export async function loadMetadata(
  { platform, controller, server }: MigrationDriverOptions,
  cluster: ClusterZnodes,
  origin: CallOrigin,
): Promise<Result<null>> {
  const { random, logger, clock } = platform;
  const beganMs = clock.monotonicMs();
  const deleteTopicEnable = server.boolean('delete.topic.enable');
  const copy = copyCluster(cluster, () => randomUuid((count) => random.bytes(count)), { deleteTopicEnable });
  if (!copy.ok) return copy;
  const { records, leftOut } = copy.value;
  const batchRecords = server.number('zookeeper.metadata.migration.min.batch.size');
  const batches = migrationLoadBatches(controller.latestImage(), records, batchRecords);
  if (!batches.ok) return batches;
  for (const { message } of leftOut) logger.warn('skipping corrupt znode in the migration', { message });
  const options = { operation: 'load metadata from ZooKeeper', timeoutMs: BATCH_TIMEOUT_MS, ...origin };
  for (const batch of batches.value) {
    const committed = await controller.submit(() => decide(batch, null), options);
    if (committed.ok) continue;
    if (controller.isActive())
      controller.submitInBackground('abort transaction', (image) => decide(abortRecords(image), null));
    return committed;
  }
  const { topicCount: topics, partitionCount: partitions } = controller.committedImage();
  const tookMs = Math.round(clock.monotonicMs() - beganMs);
  logger.info('loaded the metadata from ZooKeeper', { records: records.length, topics, partitions, tookMs });
  return success(null);
}
