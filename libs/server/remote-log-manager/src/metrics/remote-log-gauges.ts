import type { MetricSample, Platform } from '@milena/platform';
import type { RemoteLogLeader } from '../leader/remote-log-leader';
import type { StoreStatus } from '../remote-log-status';

type ReadLeader = (leader: RemoteLogLeader) => number;

const SUMS: readonly (readonly [name: string, read: ReadLeader, help: string])[] = [
  [
    'remotecopylagbytes',
    ({ partition }) => partition.tiering.backlog.closedBytes,
    'Bytes of closed segments that are not uploaded yet.',
  ],
  [
    'remotecopylagsegments',
    ({ partition }) => partition.tiering.backlog.closedSegments,
    'Number of closed segments that are not uploaded yet.',
  ],
  [
    'remotedeletelagbytes',
    ({ deleteLag }) => deleteLag.sizeBytes,
    'Bytes of expired remote segments that are not deleted yet.',
  ],
  [
    'remotedeletelagsegments',
    ({ deleteLag }) => deleteLag.segmentCount,
    'Number of expired remote segments that are not deleted yet.',
  ],
  ['remotelogsizebytes', ({ partition }) => partition.tiering.committed?.sizeBytes ?? 0, 'Bytes of remote segments.'],
  [
    'remotelogmetadatacount',
    ({ partition }) => partition.tiering.committed?.segmentCount ?? 0,
    'Number of remote segments.',
  ],
];

interface GaugeSources {
  readonly leaders: () => Iterable<RemoteLogLeader>;
  readonly storeStatus: () => StoreStatus;
  readonly unexplainedBytes: () => number;
  readonly isRetentionPaused: () => boolean;
}

/** Registers the gauges of tiered storage. They are computed at each scrape, so they move while the store is down. */
export function registerRemoteLogGauges(
  { meter, clock }: Pick<Platform, 'meter' | 'clock'>,
  sources: GaugeSources,
): void {
  const byTopic = (read: ReadLeader, combine: (left: number, right: number) => number): MetricSample[] => {
    const values = new Map<string, number>();
    for (const leader of sources.leaders()) {
      const { topicPartition, settings } = leader.partition;
      const { topic } = topicPartition;
      if (settings.tiering !== undefined) values.set(topic, combine(values.get(topic) ?? 0, read(leader)));
    }
    return Array.from(values, ([topic, value]) => ({ labels: { topic }, value }));
  };
  for (const [name, read, help] of SUMS) {
    const fullHelp = `${help} Reported for the partitions that this broker leads, in total and per topic.`;
    meter.gauge(`kafka_server_brokertopicmetrics_${name}`, fullHelp, () => {
      const samples = byTopic(read, (left, right) => left + right);
      return [{ labels: {}, value: samples.reduce((sum, { value }) => sum + value, 0) }, ...samples];
    });
  }
  const waitSeconds: ReadLeader = ({ status }) => {
    if (status?.waitingSinceMs === undefined || status.reason === 'copy-disabled' || status.reason === 'copy-lag')
      return 0;
    return (clock.wallMs() - status.waitingSinceMs) / 1000;
  };
  meter.gauge(
    'milena_remote_upload_wait_seconds',
    'Longest time for which a closed segment of a topic has waited for its upload, unless its config delays it.',
    () => byTopic(waitSeconds, Math.max),
  );
  meter.gauge(
    'milena_remote_store_available',
    '1 if the object store belongs to this cluster and its last requests succeeded, else 0.',
    () => (['available', 'waiting'].includes(sources.storeStatus().state) ? 1 : 0),
  );
  meter.gauge(
    'milena_remote_unexplained_bytes',
    'Bytes of objects that no manifest refers to, and that stay because they may have the only copy of records.',
    sources.unexplainedBytes,
  );
  meter.gauge(
    'milena_remote_retention_paused',
    '1 from a restore or a take-over until an operator resumes retention, else 0.',
    () => Number(sources.isRetentionPaused()),
  );
}
