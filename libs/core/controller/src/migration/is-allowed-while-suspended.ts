import type { MetadataImage, MetadataRecord } from '@milena/metadata';

/**
 * Whether a quorum that does not control the cluster may append a batch. It may only maintain itself, load the metadata
 * from ZooKeeper, and end the migration.
 */
export function isAllowedWhileSuspended(image: MetadataImage, records: readonly MetadataRecord[]): boolean {
  const isLoading = image.openTransaction !== undefined;
  const begins = records[0]?.type === 'BeginTransactionRecord';
  if (begins) return !isLoading && image.zkMigration.state === 'PRE_MIGRATION';
  // A controller registers only once, so its registration must not be aborted together with the load.
  if (isLoading) return !records.some(isControllerRecord);
  return records.every(
    (record) =>
      isControllerRecord(record) ||
      record.type === 'NoOpRecord' ||
      record.type === 'FeatureLevelRecord' ||
      (record.type === 'ZkMigrationStateRecord' && record.state !== 'MIGRATION'),
  );
}

function isControllerRecord({ type }: MetadataRecord): boolean {
  return type === 'RegisterControllerRecord' || type === 'UnregisterControllerRecord';
}
