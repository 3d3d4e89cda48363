import type { Meter, MetricSample } from '@milena/platform';
import type { BrokerDirectories } from '../log-dirs/broker-directories';
import type { Partition } from '../partition/partition';
import type { LogCleaner } from './log-cleaner';

/** Registers Kafka's log cleaner metrics (kafka.log:type=LogCleaner and LogCleanerManager). */
export function registerCleanerMetrics(meter: Meter, cleaner: LogCleaner, directories: BrokerDirectories): void {
  const byDirectory = (valueOf: (uncleanable: readonly Partition[]) => number): readonly MetricSample[] => {
    const uncleanable = cleaner.uncleanable();
    return directories.online().map((directory) => {
      const there = uncleanable.filter((partition) => partition.directory === directory);
      return { labels: { logDirectory: directory.path }, value: valueOf(there) };
    });
  };
  const manager = 'kafka_log_logcleanermanager';
  meter.gauge(
    `${manager}_uncleanable_partitions_count`,
    'Number of partitions that the log cleaner skips after a compaction failure.',
    () => byDirectory((partitions) => partitions.length),
  );
  meter.gauge(`${manager}_uncleanable_bytes`, 'Total log size of the uncleanable partitions, in bytes.', () =>
    byDirectory((partitions) => partitions.reduce((sum, { log }) => sum + log.sizeInBytes, 0)),
  );
  meter.gauge(`${manager}_max_dirty_percent`, 'Highest dirty ratio of any compacted log, in percent.', () =>
    cleaner.cleanable().reduce((most, { dirtyRatio }) => Math.max(most, Math.floor(100 * dirtyRatio)), 0),
  );
  meter.gauge(
    `${manager}_time_since_last_run_ms`,
    'Milliseconds since the log cleaner last checked for logs to compact.',
    () => Math.floor(cleaner.timeSinceLastRunMs),
  );
  meter.gauge(
    'milena_log_cleaner_partitions_awaiting_replica',
    'Number of led partitions that retain expired tombstones or transaction markers until a replica has compacted them.',
    () => Array.from(cleaner.awaitedPartitionCounts(), ([id, value]) => ({ labels: { replica: `${id}` }, value })),
  );

  const last = (name: string, help: string, read: (last: NonNullable<LogCleaner['last']>) => number): void =>
    meter.gauge(`kafka_log_logcleaner_${name}`, help, () => (cleaner.last === undefined ? 0 : read(cleaner.last)));
  last(
    'cleaner_recopy_percent',
    'Percentage of bytes that the last compaction retained.',
    ({ bytesBefore, bytesAfter }) => Math.floor((100 * bytesAfter) / Math.max(1, bytesBefore)),
  );
  last('max_clean_time_secs', 'Duration of the last compaction, in seconds.', ({ durationMs }) =>
    Math.floor(durationMs / 1000),
  );
  last(
    'max_buffer_utilization_percent',
    'Percentage of the deduplication buffer (log.cleaner.dedupe.buffer.size) that the last compaction used.',
    ({ offsetMapUtilization }) => Math.floor(100 * offsetMapUtilization),
  );
  last(
    'max_compaction_delay_secs',
    'Seconds by which the last compaction was later than max.compaction.lag.ms allows.',
    ({ delayMs }) => Math.floor(delayMs / 1000),
  );
}
