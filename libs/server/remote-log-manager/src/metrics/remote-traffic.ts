import type { Meter } from '@milena/platform';

const COUNTERS = {
  copyBytes: ['remotecopybytes', 'Bytes of segments that were uploaded to the object store and committed.'],
  copyRequests: ['remotecopyrequests', 'Number of attempts to upload a segment.'],
  copyErrors: ['remotecopyerrors', 'Number of failed attempts to upload a segment.'],
  deleteRequests: ['remotedeleterequests', 'Number of attempts to delete a remote segment.'],
  deleteErrors: ['remotedeleteerrors', 'Number of failed attempts to delete the objects of a partition.'],
  restartRequests: [
    'buildremotelogauxstaterequests',
    'Number of attempts to download the state at the end of a remote log.',
  ],
  restartErrors: [
    'buildremotelogauxstateerrors',
    'Number of failed attempts to download the state at the end of a remote log.',
  ],
} as const;

type CounterName = keyof typeof COUNTERS;
type Counts = Partial<Record<CounterName, number>>;

/** Kafka's counters of tiered storage in BrokerTopicMetrics, each as a broker total and per topic. */
export class RemoteTraffic {
  readonly #all: Counts = {};
  readonly #byTopic = new Map<string, Counts>();

  constructor(meter: Meter) {
    for (const counter of Object.keys(COUNTERS) as CounterName[]) {
      const [name, help] = COUNTERS[counter];
      meter.total(`kafka_server_brokertopicmetrics_${name}_total`, `${help} Reported in total and per topic.`, () => [
        { labels: {}, value: this.#all[counter] ?? 0 },
        ...Array.from(this.#byTopic, ([topic, counts]) => ({ labels: { topic }, value: counts[counter] ?? 0 })),
      ]);
    }
  }

  add(topic: string, counter: CounterName, amount: number): void {
    const ofTopic = this.#byTopic.get(topic) ?? {};
    this.#byTopic.set(topic, ofTopic);
    for (const counts of [this.#all, ofTopic]) counts[counter] = (counts[counter] ?? 0) + amount;
  }

  /** Removes the series of the topics that no longer exist. */
  retainTopics(exists: (topic: string) => boolean): void {
    for (const topic of this.#byTopic.keys()) if (!exists(topic)) this.#byTopic.delete(topic);
  }
}
