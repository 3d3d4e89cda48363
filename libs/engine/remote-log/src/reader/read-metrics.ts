import type { Counter } from '@milena/platform';
import type { RemoteLogReaderOptions } from './reader-options';

interface FetchCounts {
  bytes: number;
  requests: number;
  errors: number;
}

const FETCH_METRICS: readonly (readonly [name: string, count: keyof FetchCounts, help: string])[] = [
  [
    'kafka_server_brokertopicmetrics_remotefetchbytes_total',
    'bytes',
    'Bytes of record batches downloaded from the object store for readers.',
  ],
  [
    'kafka_server_brokertopicmetrics_remotefetchrequests_total',
    'requests',
    'Downloads of records and searches by timestamp in the object store.',
  ],
  [
    'kafka_server_brokertopicmetrics_remotefetcherrors_total',
    'errors',
    'Downloads of records and searches by timestamp that failed.',
  ],
];

/** Counts a broker's remote reads as Kafka's BrokerTopicMetrics do: in total, and by topic. */
export class ReadMetrics {
  readonly waitedSeconds: Readonly<Record<'memory' | 'quota', Counter>>;
  readonly #all: FetchCounts = { bytes: 0, requests: 0, errors: 0 };
  readonly #byTopic = new Map<string, FetchCounts>();

  constructor(private readonly options: Pick<RemoteLogReaderOptions, 'meter' | 'topicExists'>) {
    const { meter } = options;
    const waited = (reason: string): Counter =>
      meter.counter(
        'milena_remote_read_wait_seconds_total',
        'Time for which downloads waited for cache memory or for the download quota.',
        { reason },
      );
    this.waitedSeconds = { memory: waited('memory'), quota: waited('quota') };
    for (const [name, count, help] of FETCH_METRICS) {
      meter.total(name, help, () => {
        this.expire();
        const byTopic = Array.from(this.#byTopic, ([topic, counts]) => ({ labels: { topic }, value: counts[count] }));
        return [{ labels: {}, value: this.#all[count] }, ...byTopic];
      });
    }
  }

  /** Counts one download or search. */
  count(topic: string, { bytes, isFailed }: { readonly bytes: number; readonly isFailed: boolean }): void {
    const ofTopic = this.#byTopic.get(topic) ?? { bytes: 0, requests: 0, errors: 0 };
    this.#byTopic.set(topic, ofTopic);
    for (const counts of [this.#all, ofTopic]) {
      counts.bytes += bytes;
      counts.requests += 1;
      counts.errors += isFailed ? 1 : 0;
    }
  }

  /** Forgets the deleted topics. */
  expire(): void {
    for (const topic of this.#byTopic.keys()) if (!this.options.topicExists(topic)) this.#byTopic.delete(topic);
  }
}
