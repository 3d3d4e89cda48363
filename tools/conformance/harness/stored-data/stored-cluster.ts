// The cluster that writes or reads a stored data directory, with the clients that the areas use.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ZookeeperSession } from '../clients/zookeeper/session.ts';
import { Cluster, runMilena, startCluster } from '../cluster.ts';
import { recordBatch, type BatchHeader, type BatchRecord } from '../differential/kafka-protocol/record-batch.ts';
import { RecordingKafkaClient } from '../differential/kafka-protocol/recording-kafka-client.ts';
import { recordsTo } from '../differential/kafka-protocol/topics.ts';
import { configureNode, formatNode } from '../milena-node.ts';
import { nodeProperties } from '../node-properties.ts';
import { expect, run, until } from '../process.ts';
import { freeListeners, parseProperties, readProperties } from '../properties.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import type { Capability, Mode } from './archives.ts';

/** The nodes' time when an archive is written, and when it is read. */
export const WRITTEN_MS = Date.UTC(2020, 0, 1);
export const READ_MS = WRITTEN_MS + 3_600_000;
/** The timeout of sessions and transactions, which outlasts writing and reading an archive. */
export const DAY_MS = 86_400_000;
export const WITHIN_MS = 120_000;
export const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];
const CHROOT = '/kafka';

const CONFIG = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
  ...['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].flatMap((topic) => [
    `${topic}.num.partitions=3`,
    `${topic}.replication.factor=1`,
  ]),
  'transaction.state.log.min.isr=1',
  'share.coordinator.state.topic.min.isr=1',
  'default.replication.factor=1',
  'group.initial.rebalance.delay.ms=0',
  'log.cleaner.backoff.ms=500',
  ...['transaction.max', 'group.max.session', 'zookeeper.max.session'].map((key) => `${key}.timeout.ms=${DAY_MS}`),
  ...['consumer', 'share', 'streams'].flatMap((type) => [
    `group.${type}.session.timeout.ms=${DAY_MS}`,
    `group.${type}.max.session.timeout.ms=${DAY_MS}`,
  ]),
];
/** Keys that the commits before tiered storage reject. */
const LATER_CONFIG = [
  'broker.machine.id=machine',
  'node.host=machine',
  'remote.log.backup.encryption.key=the key of the stored backups',
];
/** The errors of a leader, a coordinator or a controller that is not ready, and CONCURRENT_TRANSACTIONS. */
const RETRIED = [3, 5, 6, 14, 15, 16, 41, 51, 100];

export const newDirectory = () => temporaryDirectory('milena-stored');

interface StoredClusterOptions {
  data: string;
  mode: Mode;
  /** What the commit that writes, or has written, the data can store. */
  capabilities: readonly Capability[];
  /** The time at which the nodes' clock begins. */
  startMs: number;
  set?: readonly string[];
}

/** Starts `milena dev` in the directory `data`. In ZooKeeper mode, its shim is the ZooKeeper of another broker 1. */
export async function startStoredCluster(options: StoredClusterOptions) {
  const { data, mode, capabilities, startMs, set = [] } = options;
  const shiftMs = startMs - Date.now();
  const clock = encodeURIComponent(`const { now } = Date; Date.now = () => now() + ${shiftMs};`);
  const dev = await startCluster({
    controllers: 1,
    brokers: 1,
    gateways: 1,
    shims: 1,
    registries: capabilities.includes('schemas') ? 1 : null,
    data,
    env: { NODE_OPTIONS: `--import=data:text/javascript,${clock}` },
    set: [...CONFIG, ...(capabilities.includes('tieredStorage') ? LATER_CONFIG : []), ...set],
    readyWithinMs: WITHIN_MS,
  });
  const stored = new StoredCluster(dev, { ...options, shiftMs });
  try {
    if (mode === 'zookeeper') {
      await untilNoBrokerIsRegistered(dev);
      await stored.startBroker(1);
    }
    return stored;
  } catch (error) {
    await stored.stop();
    throw error;
  }
}

/** A broker would take the znode of its killed predecessor, which has another port, for that of a duplicate. */
async function untilNoBrokerIsRegistered(dev: Cluster) {
  const session = new ZookeeperSession(dev.ready.zookeeper);
  await session.begin({ timeoutMs: WITHIN_MS });
  await until('the sessions of killed brokers to expire', WITHIN_MS, async () => {
    const { children } = await session.request('getChildren', { path: `${CHROOT}/brokers/ids` });
    return (children ?? []).length === 0;
  });
  await session.request('closeSession');
}

export class StoredCluster {
  /** The cluster of the brokers that have the data. */
  readonly cluster: Cluster;
  readonly data: string;
  /** The nodes' time. */
  readonly now: () => number;
  readonly #dev;
  readonly #options;
  #kafka: RecordingKafkaClient | undefined;

  constructor(dev: Cluster, options: StoredClusterOptions & { shiftMs: number }) {
    const { data, errors, environment } = dev;
    const ready = { bootstrap: '', processes: [] };
    this.cluster = options.mode === 'kraft' ? dev : new Cluster({ data, errors, environment, ready });
    this.data = data;
    this.now = () => Date.now() + options.shiftMs;
    this.#dev = dev;
    this.#options = options;
  }

  get bootstrap() {
    return this.cluster.listener('broker', 1, 'PLAINTEXT');
  }

  has(capability: Capability) {
    return this.#options.capabilities.includes(capability);
  }

  /** Starts a broker in a process of its own, with a listener for SCRAM users too. */
  async startBroker(id: number) {
    const isKraft = this.#options.mode === 'kraft';
    const directory = join(this.data, isKraft ? '' : 'zookeeper-mode');
    const logDir = join(directory, `broker-${id}`);
    const config = `${logDir}.properties`;
    const listeners = await freeListeners(['PLAINTEXT', 'INTERNAL', 'SASL_PLAINTEXT', 'monitor']);
    const inZookeeperMode = {
      ...parseProperties(CONFIG),
      'authorizer.class.name': this.has('zookeeperAcls') ? 'kafka.security.authorizer.AclAuthorizer' : '',
      'zookeeper.connect': this.#dev.ready.zookeeper + CHROOT,
      // A case waits this long for the sessions of a killed cluster. Its own sessions must outlast a slow machine.
      'zookeeper.session.timeout.ms': this.now() < READ_MS ? 6_000 : WITHIN_MS,
    };
    const properties = {
      ...(isKraft ? readProperties(join(this.data, 'broker-1.properties')) : inZookeeperMode),
      ...nodeProperties({ id, listeners }),
      'log.dirs': logDir,
      'sasl.enabled.mechanisms': `${MECHANISMS}`,
    };
    this.cluster.ready.processes.push(configureNode({ role: 'broker', id, listeners, config }, properties));
    if (isKraft && !existsSync(logDir)) {
      const clusterId = readProperties(join(this.data, 'broker-1', 'meta.properties'))['cluster.id']!;
      await formatNode(config, { clusterId });
    }
    this.cluster.restart('broker', id);
    await until(`broker ${id} to be ready`, WITHIN_MS, () => {
      expect(this.cluster.isAlive('broker', id), `broker ${id} has exited:\n${this.cluster.recentLog()}`);
      return this.cluster.reportsReady('broker', id);
    });
  }

  /** Waits until every partition has a leader, and all its replicas in the ISR. */
  untilInSync() {
    return until('all replicas in sync', WITHIN_MS, async () => {
      const { Topics } = await this.request('Metadata', 12, { Topics: null });
      const partitions = Topics.flatMap(({ Partitions }) => Partitions);
      return partitions.every(({ Leader, ISR, Replicas }) => Leader >= 0 && ISR.length === Replicas.length);
    });
  }

  /** Runs a command of the CLI, whose arguments have no spaces, and returns its standard output. */
  async milena(line: string, input: string | undefined = undefined) {
    const env = {
      ...this.cluster.environment,
      MILENA_BOOTSTRAP_SERVER: this.bootstrap,
      MILENA_ADMIN_SERVER: this.#dev.ready.admin,
    };
    const args = line.split(' ');
    // The earliest commit has no variable for the brokers' address.
    if (!this.has('brokerModes')) args.push('-b', this.bootstrap);
    return (await runMilena(args, { env, input, timeoutMs: WITHIN_MS })).stdout;
  }

  /** Sends a request to broker 1, and throws unless all error codes of the response are 0 or `expected`. */
  request<Api extends string>(api: Api, version: number, body: object, expected = 0) {
    const kafka = (this.#kafka ??= new RecordingKafkaClient(this.bootstrap, ''));
    return until(`a response to ${api}`, WITHIN_MS, async () => {
      const response = await kafka.request(api, version, body, { timeoutMs: WITHIN_MS });
      const text = JSON.stringify(response);
      const codes = [...text.matchAll(/ErrorCode":(-?\d+)/g)].map(([, code]) => Number(code));
      if (codes.some((code) => RETRIED.includes(code))) return false;
      const hasOthers = codes.some((code) => code !== 0 && code !== expected);
      expect(codes.includes(expected) && !hasOthers, `${api} returned ${text}`);
      return response;
    });
  }

  /** Creates a topic with one partition on broker 1, and returns its id. */
  async createTopic(topic: string, configs: Record<string, string> = {}) {
    const Configs = Object.entries(configs).map(([Name, Value]) => ({ Name, Value }));
    const ReplicaAssignment = [{ Partition: 0, Replicas: [1] }];
    const Topics = [{ Topic: topic, NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment, Configs }];
    return (await this.request('CreateTopics', 7, { TimeoutMillis: WITHIN_MS, Topics })).Topics[0].TopicID;
  }

  /** Produces one `recordBatch`, and returns its offset. `error` is the expected error code. */
  async produce(
    topic: string,
    records: readonly (string | BatchRecord)[],
    {
      transactionalId,
      partition = 0,
      error,
      ...header
    }: BatchHeader & { transactionalId?: string; partition?: number; error?: number } = {},
  ) {
    const batch = recordBatch(records, { firstTimestamp: this.now(), ...header });
    const body = {
      ...recordsTo(topic, batch, { partition }),
      TimeoutMillis: WITHIN_MS,
      TransactionID: transactionalId,
    };
    return (await this.request('Produce', this.has('quorum') ? 12 : 11, body, error)).Topics[0].Partitions[0]
      .BaseOffset;
  }

  /** Reads a topic with kcat, and returns one line in kcat's `format` per record. */
  async read(topic: string, { format = '%o %s', isolation = 'read_committed' } = {}) {
    const settings = ['check.crcs=true', `isolation.level=${isolation}`, 'fetch.wait.max.ms=50'];
    const args = ['-C', '-b', this.bootstrap, '-m', '120', '-t', topic, '-e', '-q', '-Z', '-f', `${format}\n`];
    const { stdout } = await run('kcat', [...args, ...settings.flatMap((each) => ['-X', each])], {
      timeoutMs: WITHIN_MS,
    });
    return stdout.split('\n').slice(0, -1);
  }

  /** Sets dynamic configs of a resource, whose type has its number in the protocol. */
  setConfigs(resource: { ResourceType: number; ResourceName: string }, configs: Record<string, string>) {
    const Configs = Object.entries(configs).map(([Name, Value]) => ({ Name, Op: 0, Value }));
    return this.request('IncrementalAlterConfigs', 1, { Resources: [{ ...resource, Configs }] });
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

  /** Ends all processes and leaves their files. After SIGTERM, a broker needs its controller or ZooKeeper to hand over. */
  async end(signal: 'SIGTERM' | 'SIGKILL') {
    this.#kafka?.close();
    const own = this.cluster.ids('broker').filter((id) => this.cluster.process('broker', id).pid === undefined);
    const nodes = [...own.reverse().map((id) => [this.cluster, id] as const), [this.#dev, 1] as const];
    for (const [cluster, id] of nodes) {
      if (cluster.isAlive('broker', id)) cluster.signal('broker', id, signal);
      if (signal === 'SIGTERM') await cluster.exited('broker', id, WITHIN_MS);
    }
    for (const [cluster, id] of nodes) await cluster.exited('broker', id, WITHIN_MS);
  }

  /** Ends all processes and deletes their files. */
  async stop() {
    await this.end('SIGKILL');
    await this.#dev.stop();
  }
}
