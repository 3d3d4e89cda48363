import { BrokerGetThroughputRequestSchema, BrokerGetThroughputResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** Time between two throughput samples of a broker. Gateways add up the brokers' samples by position. */
export const THROUGHPUT_SAMPLE_SECONDS = 5;

/** The rates of client traffic, averaged over one sample. */
export interface Throughput {
  readonly bytesInPerSecond: number;
  readonly bytesOutPerSecond: number;
  readonly recordsInPerSecond: number;
}

/** The topics to report: their names, or all of them. */
export type ThroughputTopics = readonly string[] | 'all';

/** The recent throughput of one broker. */
export interface BrokerThroughput {
  /** The samples of all topics together, newest first; empty until the broker has taken its first sample. */
  readonly samples: readonly Throughput[];
  /** The latest sample of each requested topic that had traffic. */
  readonly topics: ReadonlyMap<string, Throughput>;
}

function rates(sample: Partial<Throughput> = {}): Throughput {
  const { bytesInPerSecond = 0, bytesOutPerSecond = 0, recordsInPerSecond = 0 } = sample;
  return { bytesInPerSecond, bytesOutPerSecond, recordsInPerSecond };
}

/** Returns the recent throughput of a broker, in total and for the given topics. */
export const getThroughputRpc = defineRpc(
  'broker.v1.BrokerAdminService/GetThroughput',
  {
    schema: BrokerGetThroughputRequestSchema,
    toWire: (topics: ThroughputTopics) => (topics === 'all' ? { allTopics: true } : { topics: [...topics] }),
    fromWire: ({ topics, allTopics }): ThroughputTopics => (allTopics ? 'all' : topics),
  },
  {
    schema: BrokerGetThroughputResponseSchema,
    toWire: ({ samples, topics }: BrokerThroughput) => ({
      samples: [...samples],
      topics: Array.from(topics, ([topic, sample]) => ({ topic, sample })),
    }),
    fromWire: ({ samples, topics }): BrokerThroughput => ({
      samples: samples.map((sample) => rates(sample)),
      topics: new Map(topics.map(({ topic, sample }) => [topic, rates(sample)])),
    }),
  },
);
