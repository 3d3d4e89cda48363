import { THROUGHPUT_SAMPLE_SECONDS, type Plain } from '@milena/cluster-protocol';
import { BackgroundTask, type TaskPlatform } from '@milena/platform';
import type { GetThroughputRequest, GetThroughputResponse, ThroughputSample } from '@milena/proto/broker/broker_state';
import type { BrokerTraffic, TopicTraffic } from './broker-traffic';

const SAMPLES_MAX = 60;
const INTERVAL_MS = THROUGHPUT_SAMPLE_SECONDS * 1_000;

/** The rates of one set of counters. It is updated in place, which keeps a sample of 10,000 topics short. */
class Rates {
  bytesInPerSecond = 0;
  bytesOutPerSecond = 0;
  recordsInPerSecond = 0;
  #bytesIn = 0;
  #bytesOut = 0;
  #messagesIn = 0;

  constructor(readonly counters: TopicTraffic) {}

  update(seconds: number): void {
    const { bytesIn, bytesOut, messagesIn } = this.counters;
    this.bytesInPerSecond = (bytesIn - this.#bytesIn) / seconds;
    this.bytesOutPerSecond = (bytesOut - this.#bytesOut) / seconds;
    this.recordsInPerSecond = (messagesIn - this.#messagesIn) / seconds;
    this.#bytesIn = bytesIn;
    this.#bytesOut = bytesOut;
    this.#messagesIn = messagesIn;
  }

  get sample(): Plain<ThroughputSample> {
    const { bytesInPerSecond, bytesOutPerSecond, recordsInPerSecond } = this;
    return { bytesInPerSecond, bytesOutPerSecond, recordsInPerSecond };
  }
}

interface ThroughputSamplerOptions extends TaskPlatform {
  readonly traffic: BrokerTraffic;
  readonly topicExists: (topic: string) => boolean;
}

/**
 * Turns the traffic counters into rates for the admin API. It reads the counters on a timer, so produce and fetch
 * requests do no work for it. It retains 5 minutes of the broker's total, and only the latest sample of each topic.
 */
export class ThroughputSampler {
  readonly #total: Rates;
  #samples: readonly Plain<ThroughputSample>[] = [];
  readonly #topics = new Map<string, Rates>();
  readonly #task: BackgroundTask;
  /** When the current sample began, on the monotonic clock. */
  #sinceMs = 0;

  constructor(private readonly options: ThroughputSamplerOptions) {
    this.#total = new Rates(options.traffic.all);
    const run = (): void => this.#sample();
    this.#task = new BackgroundTask(options, { name: 'throughput-sample', run, intervalMs: INTERVAL_MS });
  }

  start(): void {
    this.#sinceMs = this.options.clock.monotonicMs();
    this.#task.trigger(INTERVAL_MS);
  }

  close(): void {
    this.#task.close();
  }

  read({ topics, allTopics }: Plain<GetThroughputRequest>): Plain<GetThroughputResponse> {
    const active: Plain<GetThroughputResponse>['topics'][number][] = [];
    for (const topic of allTopics ? this.#topics.keys() : new Set(topics)) {
      const sample = this.#topics.get(topic)?.sample;
      if (sample !== undefined && sample.bytesInPerSecond + sample.bytesOutPerSecond > 0)
        active.push({ topic, sample });
    }
    return { samples: this.#samples, topics: active };
  }

  #sample(): void {
    const { clock, traffic, topicExists } = this.options;
    const nowMs = clock.monotonicMs();
    const seconds = (nowMs - this.#sinceMs) / 1_000;
    this.#sinceMs = nowMs;
    this.#total.update(seconds);
    this.#samples = [this.#total.sample, ...this.#samples].slice(0, SAMPLES_MAX);
    const counted = traffic.topics({ has: topicExists });
    for (const [topic, counters] of counted) {
      let rates = this.#topics.get(topic);
      // The counters of a topic start again from zero after the broker has dropped them.
      if (rates?.counters !== counters) this.#topics.set(topic, (rates = new Rates(counters)));
      rates.update(seconds);
    }
    if (this.#topics.size === counted.size) return;
    for (const topic of this.#topics.keys()) if (!counted.has(topic)) this.#topics.delete(topic);
  }
}
