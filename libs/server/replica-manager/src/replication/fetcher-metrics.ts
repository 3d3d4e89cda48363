import type { Meter } from '@milena/platform';
import type { ReplicaFetchers } from './replica-fetchers';

/** Registers the follower lag gauges under Kafka's names (FetcherLagMetrics, ReplicaFetcherManager). */
export function registerFetcherMetrics(meter: Meter, fetchers: ReplicaFetchers): void {
  meter.gauge(
    'kafka_server_fetcherlagmetrics_consumerlag',
    "Records by which this follower was behind the leader's high watermark after its last fetch.",
    () =>
      fetchers.fetchedPartitions().map(({ partition: { leader, topicPartition }, lag }) => ({
        labels: {
          clientId: `ReplicaFetcherThread-0-${leader.leaderId}`,
          topic: topicPartition.topic,
          partition: `${topicPartition.partition}`,
        },
        value: lag,
      })),
  );
  meter.gauge(
    'kafka_server_replicafetchermanager_maxlag',
    'Largest lag of a follower on this broker, in records.',
    () => [
      {
        labels: { clientId: 'Replica' },
        value: fetchers.fetchedPartitions().reduce((max, { lag }) => Math.max(max, lag), 0),
      },
    ],
  );
}
