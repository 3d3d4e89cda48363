// Starts Apache Kafka from its published jars, as combined nodes with fresh data. It is the reference for responses.
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:net';
import type { Readable } from 'node:stream';
import { kafkaClassPath } from './prerequisites.ts';
import { run, until } from './process.ts';
import { amended, reservePort, writeProperties, type AnyProperties, type Overrides } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

export interface ApacheKafkaOptions {
  set?: Overrides<AnyProperties>;
  nodes?: number;
  javaOptions?: readonly string[] | undefined;
  saslPort?: number | undefined;
  zookeeper?: string | undefined;
  classPath?: string | undefined;
}

interface NodeOptions extends ApacheKafkaOptions {
  directory: string;
  voters: string;
  set: Overrides<AnyProperties>;
  javaOptions: readonly string[];
}

export type ApacheKafka = Awaited<ReturnType<typeof startApacheKafka>>;
export type ApacheKafkaNode = ReturnType<typeof configureNode>;

const host = '127.0.0.1';
const readyWithinMs = 180_000;
/** Characters of its log that are retained for a failure report. */
const logChars = 4_000;
/** Full JIT optimization costs a short-lived JVM more than it gains. */
const briefly = ['-XX:TieredStopAtLevel=1'];

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';

/**
 * Starts the nodes and resolves when they accept connections. `set` adds to their configuration, `javaOptions` are for
 * benchmarks. `saslPort` adds a SASL_PLAINTEXT listener to a single node. With the address `zookeeper`, the nodes are
 * brokers in ZooKeeper mode, which needs the `classPath` of an older version. `stop` also deletes their data.
 */
export async function startApacheKafka({
  set = {},
  nodes: count = 1,
  javaOptions = briefly,
  ...more
}: ApacheKafkaOptions = {}) {
  const directory = temporaryDirectory('apache-kafka');
  const nodes = [];
  for (let id = 1; id <= count; id += 1)
    nodes.push({ id, port: await reservePort(), controllerPort: await reservePort() });
  const voters = nodes.map(({ id, controllerPort }) => `${id}@${host}:${controllerPort}`).join(',');
  const started: ApacheKafkaNode[] = [];
  const stop = async () => {
    await Promise.all(started.map((node) => node.kill()));
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    for (const node of nodes) {
      const configured = configureNode(node, { directory, voters, set, javaOptions, ...more });
      started.push(configured);
      await configured.start();
    }
    await Promise.all(started.map((node) => node.isReady()));
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    address: nodes.map(({ port }) => `${host}:${port}`).join(','),
    nodes: started,
    stop,
  };
}

function configureNode(
  { id, port, controllerPort }: { id: number; port: number; controllerPort: number },
  options: NodeOptions,
) {
  const { directory, voters, set, javaOptions, saslPort, zookeeper, classPath = kafkaClassPath() } = options;
  const config = join(directory, `server-${id}.properties`);
  const data = join(directory, `data-${id}`);
  const listeners = `PLAINTEXT://${host}:${port}${saslPort ? `,SASL_PLAINTEXT://${host}:${saslPort}` : ''}`;
  const inKraft = {
    'process.roles': 'broker,controller',
    'node.id': `${id}`,
    'controller.quorum.voters': voters,
    listeners: `${listeners},CONTROLLER://${host}:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
  };
  const properties: Record<string, string> = {
    ...(zookeeper === undefined ? inKraft : { 'broker.id': `${id}`, listeners, 'zookeeper.connect': zookeeper }),
    'advertised.listeners': listeners,
    'log.dirs': data,
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
  };
  writeProperties(config, amended(properties, set));
  const command = ['-Xmx512m', ...javaOptions, '-cp', classPath];
  let server: ChildProcessByStdio<null, Readable, Readable> | undefined;
  let log = '';
  const hasEnded = () => server === undefined || server.exitCode !== null || server.signalCode !== null;
  return {
    id,
    address: `${host}:${port}`,
    /** The node's log directory. */
    data,
    get pid() {
      return server!.pid!;
    },
    /** Starts or restarts the node. In KRaft mode, a missing log directory is formatted with `clusterId`. */
    async start(clusterId = CLUSTER_ID) {
      const format = ['kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', config];
      if (zookeeper === undefined && !existsSync(data))
        await run('java', [...command, ...format], { timeoutMs: readyWithinMs });
      server = spawn('java', [...command, 'kafka.Kafka', config], { stdio: ['ignore', 'pipe', 'pipe'] });
      for (const output of [server.stdout, server.stderr])
        output.on('data', (chunk) => (log = `${log}${chunk}`.slice(-logChars)));
    },
    kill(signal: NodeJS.Signals = 'SIGKILL') {
      server?.kill(signal);
      return until('Apache Kafka to end', readyWithinMs, hasEnded);
    },
    isReady: () =>
      until('Apache Kafka to start', readyWithinMs, () => {
        if (hasEnded()) throw new Error('it has ended');
        return isOpen(port);
      }).catch((error) => {
        throw new Error(`${error.message}\n${log}`);
      }),
  };
}

export function isOpen(port: number) {
  return new Promise<boolean>((resolve) => {
    const socket = connect(port, host, () => (socket.destroy(), resolve(true)));
    socket.on('error', () => resolve(false));
  });
}
