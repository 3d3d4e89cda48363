// The cluster that writes or reads a stored data directory, with the clients that the areas use.
import { join } from 'node:path';
import { root, runMilena, startCluster, type ClusterOptions, type Cluster } from '../cluster.ts';
import { recordBatch, type BatchHeader, type BatchRecord } from '../differential/kafka-protocol/record-batch.ts';
import { RecordingKafkaClient } from '../differential/kafka-protocol/recording-kafka-client.ts';
import { recordsTo } from '../differential/kafka-protocol/topics.ts';
import { expect, run, until } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

export const VERSIONS = join(root, 'tools', 'conformance', 'harness', 'stored-data', 'versions');
/** The nodes' time when an archive is written. */
export const WRITTEN_MS = Date.UTC(2020, 0, 1);
/** The timeout of sessions and transactions, which outlasts writing and reading an archive. */
export const DAY_MS = 86_400_000;
export const WITHIN_MS = 60_000;

const CONFIG = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
  'broker.machine.id=machine',
  'node.host=machine',
  'remote.log.backup.encryption.key=the key of the stored backups',
  ...['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].flatMap((topic) => [
    `${topic}.num.partitions=2`,
    `${topic}.replication.factor=2`,
  ]),
  'transaction.state.log.min.isr=1',
  'share.coordinator.state.topic.min.isr=1',
  'schema.registry.topic.replication.factor=2',
  'default.replication.factor=2',
  'log.cleaner.backoff.ms=500',
  ...['transaction.max', 'group.max.session', 'zookeeper.max.session'].map((key) => `${key}.timeout.ms=${DAY_MS}`),
  ...['consumer', 'share', 'streams'].flatMap((type) => [
    `group.${type}.session.timeout.ms=${DAY_MS}`,
    `group.${type}.max.session.timeout.ms=${DAY_MS}`,
  ]),
];
/** The errors of a leader or a coordinator that is not ready, and CONCURRENT_TRANSACTIONS. */
const RETRIED = [3, 5, 6, 14, 15, 16, 51, 100];

export const newDirectory = () => temporaryDirectory('milena-stored');

/** Counts the records in the metadata log of a stopped cluster by their type. */
export async function metadataRecordTypes(data: string) {
  const dump = ['metadata', 'dump', join(data, 'controller-101'), '-o', 'ndjson'];
  const { stdout } = await runMilena(dump);
  const records = stdout
    .trim()
    .split('\n')
    .map((line): { type: string } => JSON.parse(line));
  const byType = Object.entries(Object.groupBy(records, ({ type }) => type));
  return Object.fromEntries(byType.map(([type, ofType]) => [type, ofType?.length]));
}

/** Starts a cluster in the directory `data`, whose clock begins at `startMs`. */
export async function startStoredCluster({ startMs, set = [], ...options }: ClusterOptions & { startMs: number }) {
  const shiftMs = startMs - Date.now();
  const clock = encodeURIComponent(`const { now } = Date; Date.now = () => now() + ${shiftMs};`);
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${clock}` };
  const counts = { controllers: 1, brokers: 2, gateways: 1, shims: 1, registries: 1 };
  const cluster = await startCluster({ ...counts, ...options, env, set: [...CONFIG, ...set] });
  return new StoredCluster(cluster, shiftMs);
}

export class StoredCluster {
  readonly cluster: Cluster;
  /** The nodes' time. */
  readonly now: () => number;
  #kafka;

  constructor(cluster: Cluster, shiftMs: number) {
    this.cluster = cluster;
    this.now = () => Date.now() + shiftMs;
    this.#kafka = new RecordingKafkaClient(cluster.listener('broker', 1, 'PLAINTEXT'), '');
  }

  /** Runs a command of the CLI, whose arguments have no spaces, and returns its standard output. */
  async milena(line: string, input: string | undefined = undefined) {
    const env = {
      ...this.cluster.environment,
      MILENA_BOOTSTRAP_SERVER: this.cluster.listener('broker', 1, 'PLAINTEXT'),
      MILENA_ADMIN_SERVER: this.cluster.listener('gateway', 201, 'GRPC'),
    };
    return (await runMilena(line.split(' '), { env, input })).stdout;
  }

  /** Sends a request to broker 1, and throws unless all error codes of the response are 0 or `expected`. */
  request<Api extends string>(api: Api, version: number, body: object, expected = 0) {
    return until(`a response to ${api}`, WITHIN_MS, async () => {
      const response = await this.#kafka.request(api, version, body, { timeoutMs: WITHIN_MS });
      const text = JSON.stringify(response);
      const codes = [...text.matchAll(/ErrorCode":(-?\d+)/g)].map(([, code]) => Number(code));
      if (codes.some((code) => RETRIED.includes(code))) return false;
      const hasOthers = codes.some((code) => code !== 0 && code !== expected);
      expect(codes.includes(expected) && !hasOthers, `${api} returned ${text}`);
      return response;
    });
  }

  /** Creates a topic with one partition, and returns its id. */
  async createTopic(topic: string, configs: Record<string, string> = {}) {
    const Configs = Object.entries(configs).map(([Name, Value]) => ({ Name, Value }));
    const Topics = [{ Topic: topic, NumPartitions: 1, ReplicationFactor: -1, Configs }];
    return (await this.request('CreateTopics', 7, { TimeoutMillis: WITHIN_MS, Topics })).Topics[0].TopicID;
  }

  /** Produces one `recordBatch` to partition 0, and returns its offset. `error` is the expected error code. */
  async produce(
    topic: string,
    records: readonly (string | BatchRecord)[],
    { transactionalId, error, ...header }: BatchHeader & { transactionalId?: string; error?: number } = {},
  ) {
    const batch = recordBatch(records, { firstTimestamp: this.now(), ...header });
    const body = { ...recordsTo(topic, batch), TimeoutMillis: WITHIN_MS, TransactionID: transactionalId };
    return (await this.request('Produce', 12, body, error)).Topics[0].Partitions[0].BaseOffset;
  }

  /** Reads a topic with kcat, and returns one line in kcat's `format` per record. */
  async read(topic: string, { format = '%o %s', isolation = 'read_committed' } = {}) {
    const settings = ['check.crcs=true', `isolation.level=${isolation}`, 'fetch.wait.max.ms=50'];
    const args = ['-C', '-b', this.cluster.bootstrap, '-t', topic, '-e', '-q', '-Z', '-f', `${format}\n`];
    const { stdout } = await run('kcat', [...args, ...settings.flatMap((each) => ['-X', each])]);
    return stdout.split('\n').slice(0, -1);
  }

  /** Creates the topic of a coordinator type if it is missing: 0 for groups, 1 for transactions. */
  findCoordinator(CoordinatorType: number, key: string) {
    return this.request('FindCoordinator', 4, { CoordinatorType, CoordinatorKeys: [key] });
  }

  /** Returns the committed offset of a group in partition 0, with its metadata. */
  async committed(Group: string, Topic: string) {
    const { Topics } = await this.request('OffsetFetch', 7, { Group, Topics: [{ Topic, Partitions: [0] }] });
    const { Offset, Metadata } = Topics[0].Partitions[0];
    return [Offset, Metadata];
  }

  async stop() {
    this.#kafka.close();
    await this.cluster.stop();
  }
}
