import type { Meter, MetricSample } from '@milena/platform';
import type { BrokerDirectories } from '../log-dirs/broker-directories';
import type { Partition } from '../partition/partition';
import type { LogCleaner } from './log-cleaner';

/** Registers Kafka's metrics of its cleaner (kafka.log:type=LogCleaner and LogCleanerManager). */
export function registerCleanerMetrics(meter: Meter, cleaner: LogCleaner, directories: BrokerDirectories): void {
  const byDirectory = (valueOf: (uncleanable: readonly Partition[]) => number): readonly MetricSample[] => {
    const uncleanable = cleaner.uncleanable();
    return directories.online().map((directory) => {
      const there = uncleanable.filter((partition) => partition.directory === directory);
      return { labels: { logDirectory: directory.path }, value: valueOf(there) };
    });
  };
  const manager = 'kafka_log_logcleanermanager';
  meter.gauge(`${manager}_uncleanable_partitions_count`, 'Partitions whose logs cannot be compacted.', () =>
    byDirectory((partitions) => partitions.length),
  );
  meter.gauge(`${manager}_uncleanable_bytes`, 'Bytes of their logs.', () =>
    byDirectory((partitions) => partitions.reduce((sum, { log }) => sum + log.sizeInBytes, 0)),
  );
  meter.gauge(`${manager}_max_dirty_percent`, 'Share of the dirtiest log that was never compacted.', () =>
    cleaner.cleanable().reduce((most, { dirtyRatio }) => Math.max(most, Math.floor(100 * dirtyRatio)), 0),
  );
  meter.gauge(`${manager}_time_since_last_run_ms`, 'Since somebody looked for logs to compact.', () =>
    Math.floor(cleaner.sinceLookMs),
  );

  const last = (name: string, help: string, read: (last: NonNullable<LogCleaner['last']>) => number): void =>
    meter.gauge(`kafka_log_logcleaner_${name}`, help, () => (cleaner.last === undefined ? 0 : read(cleaner.last)));
  last('cleaner_recopy_percent', 'Share of the bytes that the last compaction kept.', ({ bytesBefore, bytesAfter }) =>
    Math.floor((100 * bytesAfter) / Math.max(1, bytesBefore)),
  );
  last('max_clean_time_secs', 'Duration of the last compaction.', ({ durationMs }) => Math.floor(durationMs / 1000));
  last(
    'max_buffer_utilization_percent',
    'Share of log.cleaner.dedupe.buffer.size that the keys of the last compaction filled.',
    ({ offsetMapUtilization }) => Math.floor(100 * offsetMapUtilization),
  );
  last('max_compaction_delay_secs', 'By how much it was later than max.compaction.lag.ms allows.', ({ delayMs }) =>
    Math.floor(delayMs / 1000),
  );
}
