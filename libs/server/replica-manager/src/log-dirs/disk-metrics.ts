import type { Meter, MetricSample } from '@milena/platform';
import type { BrokerDirectories } from './broker-directories';
import type { DiskRoom } from './disk-room';

/** Registers what there is to know of the disks under the log directories. */
export function registerDiskMetrics(meter: Meter, directories: BrokerDirectories): void {
  const register = (name: string, help: string, read: (room: DiskRoom) => number): void =>
    meter.gauge(`milena_disk_${name}`, help, () =>
      directories.online().flatMap(({ path, room }) => known(path, read(room))),
    );
  register('total_bytes', 'Size of the disk that holds the log directory.', ({ space }) => space.totalBytes);
  register('free_bytes', 'Room on it.', ({ space }) => space.freeBytes);
  register('reserve_bytes', 'Room that producers must leave.', ({ reserveBytes }) => reserveBytes);
  register('full', '1 while producers are refused for want of room.', ({ isFull }) => (isFull ? 1 : 0));
  meter.gauge(
    'kafka_log_logmanager_offlinelogdirectorycount',
    'Log directories that failed.',
    () => directories.offlineCount,
  );
}

/** No sample where the disk does not say. */
function known(logDirectory: string, value: number): readonly MetricSample[] {
  return Number.isFinite(value) ? [{ labels: { logDirectory }, value }] : [];
}
