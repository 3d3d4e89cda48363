// The workloads of `npm run bench -- cpu`. A round lasts about half a second, or two at a fixed rate.

export interface Workload {
  name: string;
  /** The workload's row on the performance page. */
  title: string;
  /**
   * Workloads with the same setup and number of brokers share a cluster. Nodes are brokers and controllers at once.
   * Three machines have a separate controller, which is not measured, and run Milena only.
   */
  setup: 'one node' | 'three nodes' | 'three machines';
  /** With three or more, each partition has three replicas. */
  brokers: number;
  /** Whether clients use TLS. Replication always does. */
  tls: boolean;
  partitions: number;
  compression: 'none' | 'lz4' | 'zstd';
  /** JSON events of about 200 bytes in the value of a record. */
  eventsPerRecord: number;
  recordsPerBatch: number;
  /** Must divide the number of partitions that a broker leads. */
  batchesPerRequest: number;
  /** How many batches each producer writes to each partition in a round. */
  passes: number;
  /** How many consumers read all records while they are produced. */
  consumers: number;
  /** Milena's rounds at full speed that are not measured. */
  warmUpRounds: number;
  /** Produced to each broker. Default: as many as the broker accepts. */
  batchesPerSecond?: number;
  /** If set, the records are written only once, and a round reads them this many times. */
  catchUps?: number;
  /** If set, `passes` counts transactions, a third of which are aborted, and the consumer is `read_committed`. */
  isTransactional?: boolean;
  /** If set, the records are written only once, and a round has this many ListOffsets requests by time per client. */
  searches?: number;
  /** If set, one producer has one request in flight to each broker, and the report includes the median latency. */
  measuresLatency?: boolean;
  /** The workload whose CPU time the report divides this one's by. */
  relativeTo?: string;
}

/** What determines the batches and the requests of a producer. */
export type BatchShape = Pick<
  Workload,
  'compression' | 'eventsPerRecord' | 'recordsPerBatch' | 'batchesPerRequest' | 'isTransactional' | 'searches'
>;

/** Each producer has a connection to every broker. */
export const PRODUCERS = 4;

const batchesOf2KiB = { recordsPerBatch: 9 };
const batchesOf16KiB = { recordsPerBatch: 72 };
const batchesOf256KiB = { eventsPerRecord: 5, recordsPerBatch: 250 };
/** Each broker of a cluster gets few requests in a round, so V8 needs more rounds to compile their code. */
const replicated = { brokers: 3, tls: true, warmUpRounds: 25 };
const threeNodes = { ...replicated, setup: 'three nodes' } as const;
/** As with the Java producer and keyed records, a request has a batch for every partition that the broker leads. */
const withConsumers = {
  ...batchesOf16KiB,
  compression: 'lz4',
  partitions: 96,
  batchesPerRequest: 32,
  consumers: 3,
} as const;
/** A fixed rate, which two cores sustain for twelve brokers: a saturated broker would batch more, and look cheaper. */
const threeMachines = {
  ...replicated,
  ...withConsumers,
  setup: 'three machines',
  batchesPerSecond: 128,
  warmUpRounds: 40,
} as const;
/** The rate leaves the brokers idle between requests, so that a request pays for every thread that it has to wake. */
const singleRequests = { recordsPerBatch: 1, measuresLatency: true, warmUpRounds: 40 };
/** A round has only dozens of requests, and V8 compiles a function after thousands of calls. */
const reading = { warmUpRounds: 60 };

const workload = (
  name: string,
  title: string,
  differences: Pick<Workload, 'recordsPerBatch' | 'passes'> & Partial<Workload>,
): Workload => ({
  name,
  title,
  setup: 'one node',
  brokers: 1,
  tls: false,
  partitions: 6,
  compression: 'none',
  eventsPerRecord: 1,
  batchesPerRequest: 1,
  consumers: 0,
  warmUpRounds: 5,
  ...differences,
});

export const WORKLOADS = [
  workload('one-record', 'one record per request', { recordsPerBatch: 1, passes: 250 }),
  workload('latency', 'a single request', { ...singleRequests, batchesPerSecond: 500, passes: 40 }),
  ...(['lz4', 'zstd'] as const).flatMap((compression) => {
    const shape = { ...batchesOf16KiB, compression, passes: 120 };
    return [
      workload(compression, `${compression}, 16 KiB batches`, shape),
      workload(`${compression}-tls`, `${compression}, 16 KiB batches, TLS`, { ...shape, tls: true }),
    ];
  }),
  workload('many-partitions', '1,000 partitions, lz4, 2 KiB batches', {
    ...batchesOf2KiB,
    compression: 'lz4',
    partitions: 1000,
    batchesPerRequest: 50,
    passes: 3,
  }),
  workload('large-batches', 'uncompressed, 256 KiB batches', { ...batchesOf256KiB, passes: 32 }),
  workload('catch-up-large', 'consumer catches up, 256 KiB batches', {
    ...reading,
    ...batchesOf256KiB,
    passes: 24,
    catchUps: 2,
  }),
  workload('catch-up-small', 'consumer catches up, 2 KiB batches', {
    ...reading,
    ...batchesOf2KiB,
    batchesPerRequest: 6,
    passes: 1000,
    catchUps: 4,
  }),
  workload('read-committed', '`read_committed` consumer, a third of the transactions aborted', {
    ...reading,
    ...batchesOf16KiB,
    isTransactional: true,
    passes: 60,
    catchUps: 4,
  }),
  workload('list-offsets', 'ListOffsets by time, lz4, 16 KiB batches', {
    ...reading,
    ...batchesOf16KiB,
    compression: 'lz4',
    passes: 1000,
    searches: 50,
  }),
  workload('replicated-large', 'three replicas, TLS, uncompressed, 256 KiB batches', {
    ...threeNodes,
    ...batchesOf256KiB,
    passes: 12,
  }),
  workload('replicated-lz4', 'three replicas, TLS, lz4, 16 KiB batches, three consumers', {
    ...threeNodes,
    ...withConsumers,
    passes: 6,
  }),
  workload('replicated-latency', 'three replicas, TLS, a single request', {
    ...threeNodes,
    ...singleRequests,
    batchesPerSecond: 80,
    passes: 40,
  }),
  workload('three-brokers', 'three brokers', { ...threeMachines, passes: 2 }),
  workload('twelve-brokers', 'twelve brokers', {
    ...threeMachines,
    brokers: 12,
    batchesPerRequest: 8,
    passes: 8,
    relativeTo: 'three-brokers',
  }),
];
