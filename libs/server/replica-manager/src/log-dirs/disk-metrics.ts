import type { Meter, MetricSample } from '@milena/platform';
import type { BrokerDirectories } from './broker-directories';
import type { BrokerDirectory } from './broker-directory';
import type { DiskSpaceMonitor } from './disk-space-monitor';

/** Registers the metrics of the log directories. */
export function registerDiskMetrics(meter: Meter, directories: BrokerDirectories): void {
  const register = (name: string, help: string, read: (diskSpace: DiskSpaceMonitor) => number): void =>
    meter.gauge(`milena_disk_${name}`, help, () =>
      directories.online().flatMap(({ path, diskSpace }) => known(path, read(diskSpace))),
    );
  register(
    'total_bytes',
    'Total size of the file system that holds the log directory.',
    ({ space }) => space.totalBytes,
  );
  register('free_bytes', 'Free space on the file system that holds the log directory.', ({ space }) => space.freeBytes);
  register(
    'reserve_bytes',
    'Free space below which the log directory rejects produce requests (log.dir.reserve.bytes).',
    ({ reserveBytes }) => reserveBytes,
  );
  register(
    'full',
    '1 if the log directory rejects produce requests because its disk is full, otherwise 0.',
    ({ isFull }) => (isFull ? 1 : 0),
  );
  const perDirectory = (read: (directory: BrokerDirectory) => number) => () =>
    directories.online().flatMap((directory) => known(directory.path, read(directory)));
  meter.gauge(
    'milena_disk_stalled',
    '1 if the writes of the log directory are overdue (log.dir.stall.timeout.ms), otherwise 0.',
    perDirectory(({ stall }) => Number(stall.isStalled)),
  );
  meter.gauge(
    'milena_disk_queued_write_bytes',
    'Bytes that wait for the writer thread of the log directory.',
    perDirectory(({ logs }) => logs.queue.queuedBytes),
  );
  meter.gauge(
    'milena_disk_oldest_write_age_seconds',
    'Time for which the oldest queued write of the log directory has waited.',
    perDirectory(({ logs }) => logs.queue.waitedMs / 1000),
  );
  meter.total(
    'milena_disk_blocking_reads_total',
    'Reads from the log directory that have blocked the event loop since the broker started.',
    perDirectory(({ logs }) => logs.queue.blockingReads),
  );
  meter.gauge('milena_disk_pending_reads', 'Reads from the log directory that are in flight or queued.', () =>
    directories.online().flatMap(({ path, logs }) => known(path, logs.options.reads?.pending ?? 0)),
  );
  meter.gauge('milena_disk_stray_directories', 'Number of *-stray partition directories in the log directory.', () =>
    directories.online().flatMap(({ path, logs }) => known(path, logs.strays().length)),
  );
  meter.gauge('milena_disk_stray_bytes', 'Total size of the *-stray partition directories in the log directory.', () =>
    directories.online().flatMap(({ path, logs }) =>
      known(
        path,
        logs.strays().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      ),
    ),
  );
  meter.gauge('kafka_log_logmanager_cordonedlogdirectorycount', 'Number of log directories that are cordoned.', () => {
    return directories.all.filter((directory) => directories.isCordoned(directory)).length;
  });
  meter.gauge(
    'kafka_log_logmanager_offlinelogdirectorycount',
    'Number of log directories that are offline.',
    () => directories.offlineCount,
  );
}

/** Returns one sample, or none if the file system does not report the value. */
function known(logDirectory: string, value: number): readonly MetricSample[] {
  return Number.isFinite(value) ? [{ labels: { logDirectory }, value }] : [];
}
