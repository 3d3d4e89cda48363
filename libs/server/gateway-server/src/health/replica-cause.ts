import { hasDirectory, type MetadataImage, type PartitionState } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';
import type { BrokerReports, Finding } from './finding';

/**
 * Returns the code of the broker finding that explains why the replica of a broker is not in sync or does not lead, or
 * undefined if the data establishes no cause. A broker that only the gateway cannot reach may still replicate, and a broker
 * with several log directories does not report which one is full.
 */
export function replicaCause(
  image: MetadataImage,
  reports: BrokerReports,
  { replicas, directories }: PartitionState,
  brokerId: number,
): Finding['cause'] {
  const broker = image.broker(brokerId);
  if (broker === undefined) return undefined;
  if (broker.fenced) return 'BROKER_FENCED';
  if (broker.inControlledShutdown) return 'BROKER_SHUTTING_DOWN';
  const report = reports.get(brokerId);
  if (report === undefined) return undefined;
  const directory = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  if (!hasDirectory(broker, directory))
    return report.offlineLogDirectoryCount > 0 ? 'LOG_DIRECTORY_OFFLINE' : undefined;
  if (report.hasFullLogDirectory && broker.directoryIds.length === 1) return 'DISK_FULL';
  const isStalled = report.stalledLogDirectories.some(({ id }) => id === directory || broker.directoryIds.length === 1);
  return isStalled ? 'LOG_DIRECTORY_STALLED' : undefined;
}
