// The topics and the clients of a run. The Java and Python programs beside this file get these definitions as JSON.

const MiB = 1024 * 1024;
/** The smallest segment size that Kafka allows is 1 MiB. A segment must hold the largest batch. */
const SMALL_SEGMENTS = { 'segment.bytes': 2 * MiB, 'segment.ms': 30_000, 'file.delete.delay.ms': 5_000 };
/** For a topic that retains all records. Each segment has open files, whose growth would look like a leak. */
const FEW_SEGMENTS = { 'segment.bytes': 2 * MiB };

/** How long each Java or librdkafka client pauses between two rounds of its work. At this pace, the run uses all of two cores. */
export const PAUSE_MS = 500;
/** The pause in a quiet period. Nodes that have no core to spare are not quiet: cluster health reports their event loops. */
export const QUIET_PAUSE_MS = 2_000;

/** The topic with `acks=1`. It has fewer partitions than a machine has brokers, so that some brokers allow fast fencing. */
export const ACKS_1_TOPIC = 'app.metrics';
export const COMPACTED_TOPIC = 'app.table';
/** The topic that has records of all sizes, and the only one whose old segments are deleted. */
export const LARGE_TOPIC = 'app.events';
/** The input of the transactional pipelines and of the share group. */
export const ORDERS_TOPIC = 'app.orders';
/** On Milena, the leaders of this topic reject a record whose schema id is not registered. */
export const VALIDATED_TOPIC = 'app.validated';
export const SHARE_GROUP = 'app.share';
/** On Milena, the old records of these topics are only in the object store. The second topic has aborted transactions. */
export const TIERED_TOPICS = [ORDERS_TOPIC, 'app.invoices-java'];
/** What Milena adds to the config of those topics. Their segments never fill, so the upload interval closes them. */
export const TIERED_CONFIG = {
  'remote.storage.enable': 'true',
  'remote.upload.interval.ms': 10_000,
  'local.retention.ms': 15_000,
  'file.delete.delay.ms': 5_000,
};

export type Topics = Record<string, { partitions: number; config: Record<string, string | number> }>;

/** The topics of every variant. */
export const TOPICS: Topics = {
  [LARGE_TOPIC]: { partitions: 4, config: { ...SMALL_SEGMENTS, 'retention.bytes': 16 * MiB } },
  [ORDERS_TOPIC]: { partitions: 2, config: FEW_SEGMENTS },
  'app.invoices-java': { partitions: 2, config: FEW_SEGMENTS },
  'app.invoices-librdkafka': { partitions: 2, config: FEW_SEGMENTS },
  [ACKS_1_TOPIC]: { partitions: 2, config: FEW_SEGMENTS },
  [COMPACTED_TOPIC]: {
    partitions: 2,
    config: {
      ...SMALL_SEGMENTS,
      'cleanup.policy': 'compact',
      'delete.retention.ms': 20_000,
      'min.cleanable.dirty.ratio': 0.1,
    },
  },
};

export const BULK_TOPIC = 'app.bulk';
/**
 * The records are large, because the history has entries for each one. The producer stays within `leadRecords` of the
 * slowest group. That is half of what the topic retains, so that retention deletes no record that is still to be read,
 * and three times the producer's buffer, so that an outage fills that.
 */
export const BULK = { bytesPerSecond: 5_000_000, recordBytes: 50_000, leadRecords: 2_000 };

export interface Client {
  name: string;
  library: 'java' | 'librdkafka';
  kind: 'producer' | 'consumer' | 'pipeline' | 'share-consumer' | 'rereader' | 'lock';
  /** What a consumer or a pipeline reads. */
  topics?: string[];
  /** The topics whose old records a rereader reads again. */
  rereads?: string[];
  /** What a producer or a pipeline writes. */
  output?: string;
  group?: string;
  /** `consumer` is KIP-848. */
  protocol?: 'classic' | 'consumer';
  codec?: string;
  /** With `all`, the producer is idempotent. */
  acks?: 'all' | '1';
  /** Whether the records range from 10 bytes to 1 MB, instead of to 2 kB. */
  isLarge?: boolean;
  /** How many keys the records have. A tenth of such records are tombstones. */
  keys?: number;
  /** For a producer of large records at a constant rate, instead of a few records in each round. */
  bulk?: typeof BULK;
  /** A consumer's own pause between two rounds, also in a quiet period. */
  pauseMs?: number;
  /** The `max.partition.fetch.bytes` of a Java consumer. */
  fetchBytes?: number;
}

const LIBRARIES = ['java', 'librdkafka'] as const;
/** The consumers of both libraries read all codecs. Ten producers would leave two cores no time for the cluster. */
const CODECS = { java: ['none', 'snappy', 'zstd'], librdkafka: ['gzip', 'lz4'] };
const otherLibrary = (library: string) => (library === 'java' ? 'librdkafka' : 'java');
const producer = (name: string, library: Client['library'], output: string, options: Partial<Client> = {}): Client => ({
  name,
  library,
  kind: 'producer',
  output,
  codec: 'none',
  acks: 'all',
  ...options,
});
const consumer = (
  library: Client['library'],
  group: string,
  protocol: 'classic' | 'consumer',
  topics: string[],
): Client => ({
  name: `${group.replace('app.', '')}-${library}`,
  library,
  kind: 'consumer',
  group,
  protocol,
  topics,
});

const COMMON_CLIENTS: Client[] = [
  ...LIBRARIES.flatMap((library): Client[] => [
    ...CODECS[library].map((codec) => producer(`${codec}-${library}`, library, LARGE_TOPIC, { codec, isLarge: true })),
    consumer(library, 'app.classic', 'classic', [LARGE_TOPIC]),
    consumer(library, 'app.kip-848', 'consumer', [LARGE_TOPIC, ACKS_1_TOPIC]),
    {
      name: `pipeline-${library}`,
      library,
      kind: 'pipeline',
      group: `app.pipeline-${library}`,
      protocol: 'classic',
      topics: [ORDERS_TOPIC],
      output: `app.invoices-${library}`,
    },
    consumer(library, `app.billing-of-${otherLibrary(library)}`, 'consumer', [`app.invoices-${otherLibrary(library)}`]),
  ]),
  producer('orders', 'java', ORDERS_TOPIC),
  producer('acks-1', 'java', ACKS_1_TOPIC, { acks: '1' }),
  producer('table', 'librdkafka', COMPACTED_TOPIC, { keys: 2_000 }),
  ...[1, 2].map((member): Client => ({
    name: `share-${member}`,
    library: 'java',
    kind: 'share-consumer',
    group: SHARE_GROUP,
    topics: [ORDERS_TOPIC],
  })),
  { name: 'rereader', library: 'java', kind: 'rereader', rereads: TIERED_TOPICS },
  ...[1, 2, 3].map((session): Client => ({ name: `lock-${session}`, library: 'java', kind: 'lock' })),
];

/** A consumer polls once in each round, which with the usual pauses is too seldom for this rate. */
const BULK_PAUSE_MS = 200;

const BULK_CLIENTS: Client[] = [
  producer('bulk', 'java', BULK_TOPIC, { bulk: BULK }),
  { ...consumer('java', 'app.bulk-kip-848', 'consumer', [BULK_TOPIC]), pauseMs: BULK_PAUSE_MS, fetchBytes: 8 * MiB },
  { ...consumer('librdkafka', 'app.bulk-classic', 'classic', [BULK_TOPIC]), pauseMs: BULK_PAUSE_MS },
];

/** The clients of all variants. */
export const CLIENTS = [...COMMON_CLIENTS, ...BULK_CLIENTS];

export interface Variant {
  /** For Milena. Apache Kafka always has one. */
  brokersPerMachine: number;
  topics: Topics;
  clients: Client[];
}

/** The values of `--variant`. */
export const VARIANTS: Record<string, Variant> = {
  default: { brokersPerMachine: 4, topics: TOPICS, clients: COMMON_CLIENTS },
  'high-throughput': {
    brokersPerMachine: 1,
    topics: {
      ...TOPICS,
      [BULK_TOPIC]: {
        partitions: 3,
        config: { ...SMALL_SEGMENTS, 'segment.bytes': 8 * MiB, 'retention.bytes': 64 * MiB },
      },
    },
    clients: CLIENTS,
  },
};

/** The groups that commit offsets. */
export const committingGroups = ({ clients }: Variant) => [
  ...new Set(clients.filter(({ kind }) => kind === 'consumer' || kind === 'pipeline').map(({ group }) => group)),
];

/** The flows of history.ts in which a client must make progress. */
export function flowsOf({ name, kind, group, topics = [], rereads = [], output = '' }: Client, defined: Topics) {
  const each = (subject: string | undefined, verb: string, names: string[]) =>
    names.flatMap((topic) =>
      Array.from({ length: defined[topic]!.partitions }, (_, index) => `${subject} ${verb} ${topic}-${index}`),
    );
  if (kind === 'lock') return [`${name} takes the lock`];
  if (kind === 'rereader') return each(name, 'rereads', rereads);
  if (kind === 'producer') return each(name, 'writes', [output]);
  const verb = kind === 'share-consumer' ? 'accepts' : 'commits';
  return [`${name} consumes`, ...each(group, 'reads', topics), ...each(group, verb, topics)];
}
