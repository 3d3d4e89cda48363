import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connectToBroker, type ClientSecurity, type KafkaClient } from '@milena/cli-runtime/kafka';
import { findCoordinator, metadata, produce } from '@milena/kafka-protocol';
import { offset, timestampMs } from '@milena/model';
import { reservePorts } from '@milena/platform-node';
import { encodeBatch } from '@milena/record-batch';
import { buildBundles, bundle, ROOT, run, Running } from './dev-process';
import { dualStackHosts } from './dual-stack-hosts';
import { until } from './until';

const FILES = join(__dirname, 'published-configurations');
/** The ports that the files use. Each is replaced by a free port. */
const PORTS = [2181, 9092, 9093, 9094, 9095, 19092, 29092, 29093];
const HOSTS = ['localhost', 'broker', 'controller', 'kafka', 'zookeeper', hostname()];
const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const DEFAULT_CLUSTER_ID = 'milena-default-cluster';
const TIMEOUT_MS = 60_000;
const ALICE: ClientSecurity = { sasl: { mechanism: 'PLAIN', username: 'alice', password: 'secret' } };

interface Example {
  /** One file for each node, the broker last. `.vars` files hold the environment of a container. */
  readonly files: readonly string[];
  /** Left out where the cluster generates its id. */
  readonly clusterId?: string;
  /** The advertised address of each listener that serves clients. */
  readonly addresses: readonly (readonly [host: string, port: number, security?: ClientSecurity])[];
}

const local = ['localhost', 9092] as const;
const EXAMPLES: readonly Example[] = [
  { files: ['apache-server.properties'], clusterId: CLUSTER_ID, addresses: [local] },
  { files: ['apache-controller.properties', 'apache-broker.properties'], clusterId: CLUSTER_ID, addresses: [local] },
  { files: ['apache-single-node.vars'], clusterId: '4L6g3nShT-eMCtK--X86sw', addresses: [local, ['broker', 19092]] },
  {
    files: ['apache-isolated-controller.vars', 'apache-isolated-broker.vars'],
    clusterId: DEFAULT_CLUSTER_ID,
    addresses: [local, ['broker', 19092]],
  },
  { files: ['confluent-kraft.vars'], clusterId: 'MkU3OEVBNTcwNTJENDM2Qk', addresses: [local, ['broker', 29092]] },
  { files: ['zookeeper.vars', 'confluent-zookeeper.vars'], addresses: [local, ['broker', 29092]] },
  { files: ['bitnami.vars'], clusterId: DEFAULT_CLUSTER_ID, addresses: [[hostname(), 9092]] },
  {
    files: ['bitnami-external.vars'],
    clusterId: 'abcdefghijklmnopqrstuv',
    addresses: [
      ['kafka', 9092],
      ['localhost', 9094],
    ],
  },
  {
    files: ['client-tests.vars'],
    clusterId: 'client tests',
    addresses: [
      ['broker', 9092],
      ['localhost', 9094, ALICE],
    ],
  },
];

describe('a configuration in the shape of a published Kafka example', () => {
  const nodes: Running[] = [];
  let dir: string;
  let ports: ReadonlyMap<number, number | undefined>;
  beforeAll(buildBundles);
  beforeEach(async () => {
    const free = await reservePorts(PORTS.length);
    ports = new Map(PORTS.map((port, index) => [port, free[index]]));
    // The layout of the image.
    dir = mkdtempSync(join(tmpdir(), 'milena-published-'));
    copyFileSync(join(ROOT, 'docker', 'entrypoint.sh'), join(dir, 'entrypoint.sh'));
    mkdirSync(join(dir, 'bin'));
    writeFileSync(join(dir, 'bin', 'milena'), `#!/bin/sh\nexec node '${bundle('milena')}' "$@"\n`, { mode: 0o755 });
  });
  afterEach(async () => {
    for (const node of nodes.splice(0).reverse()) await node.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  /** Starts a node as the quickstart of Kafka does, or as a container engine does. */
  async function start(name: string): Promise<Running> {
    const text = readFileSync(join(FILES, name), 'utf8').replace(/(?<=:)\d+/g, (port) => `${ports.get(+port)}`);
    const data = join(dir, `${name}.data`);
    const shared = { ...dualStackHosts(dir, HOSTS), KAFKA_MONITOR_LISTENERS: '' };
    if (name.endsWith('.vars')) {
      return Running.start(['sh', join(dir, 'entrypoint.sh')], {
        ...shared,
        PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
        MILENA_APP: 'milena',
        KAFKA_LOG_DIRS: data,
        KAFKA_ALLOW_UNAUTHENTICATED_NETWORK_ACCESS: 'true',
        ...Object.fromEntries([...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value])),
      });
    }
    const file = join(dir, name);
    writeFileSync(file, `${text}log.dirs=${data}\nallow.unauthenticated.network.access=true\n`);
    const standalone = /^process.roles=.*controller/m.test(text) ? ['--standalone'] : [];
    const formatted = await run(
      'milena',
      'storage',
      'format',
      '--config',
      file,
      '--cluster-id',
      CLUSTER_ID,
      ...standalone,
    );
    expect(formatted).toMatchObject({ code: 0 });
    return Running.start([process.execPath, bundle('milena'), 'server', '--config', file], shared);
  }

  it.each(EXAMPLES)('serves clients at each advertised address: $files', async ({ files, clusterId, addresses }) => {
    for (const name of files) nodes.push(await start(name));
    await Promise.race(nodes.map((node) => node.logged('"broker started"')));

    for (const [index, [host, published, security]] of addresses.entries()) {
      const port = ports.get(published) ?? 0;
      const client = await connectToBroker({ host: '127.0.0.1', port }, TIMEOUT_MS, security);
      try {
        const described = await client.request(metadata, { topics: [] });
        expect(described).toMatchObject({ brokers: [{ host, port }], ...(clusterId !== undefined && { clusterId }) });
        expect(await produceRecord(client)).toBe(index);
        expect(await groupCoordinator(client)).toMatchObject({ host, port });
      } finally {
        client.close();
      }
    }
  });
});

/** Appends one record to a topic that is created on first use; returns its offset. */
async function produceRecord(client: KafkaClient): Promise<number | undefined> {
  const timestamp = timestampMs(Date.now());
  const batch = { baseOffset: offset(0), partitionLeaderEpoch: 0, timestamp, records: [{ value: Buffer.from('a') }] };
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: encodeBatch(batch) }] }];
  let baseOffset: number | undefined;
  await until(async () => {
    await client.request(metadata, { topics: [{ name: 'orders' }], allowAutoTopicCreation: true });
    const { responses } = await client.request(
      produce,
      { acks: -1, timeoutMs: TIMEOUT_MS, topicData },
      { versionMax: 11 },
    );
    const partition = responses[0]?.partitionResponses[0];
    baseOffset = partition?.baseOffset;
    return partition?.errorCode === 0;
  }, TIMEOUT_MS);
  return baseOffset;
}

/** Waits until `__consumer_offsets` exists, which needs a replication factor that one broker can meet. */
async function groupCoordinator(client: KafkaClient): Promise<object> {
  const find = () => client.request(findCoordinator, { key: 'billing' }, { versionMax: 3 });
  await until(async () => (await find()).errorCode === 0, TIMEOUT_MS);
  return find();
}
