// Configures, formats and starts Apache Kafka from its published jars. It is the reference for responses.
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:net';
import { startProgram, type Program } from './background-program.ts';
import { listenersText, nodeProperties, staticQuorum, type Listeners } from './node-properties.ts';
import { kafkaClassPath } from './prerequisites.ts';
import { run, withDetails } from './process.ts';
import { amended, freeAddress, writeProperties, type AnyProperties, type Overrides } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

export interface ApacheKafkaOptions {
  set?: Overrides<AnyProperties>;
  nodes?: number;
  javaOptions?: readonly string[] | undefined;
  saslPort?: number | undefined;
  zookeeper?: string | undefined;
  classPath?: string | undefined;
}

export interface KafkaNodePlan {
  id: number;
  /** PLAINTEXT and any other listeners for clients, and CONTROLLER, which only KRaft mode uses. */
  listeners: Listeners;
}

interface NodeOptions {
  /** Receives `server-ID.properties` and the log directory `data-ID`. */
  directory: string;
  /** All nodes of the cluster. */
  plans: readonly KafkaNodePlan[];
  /** The address of ZooKeeper. Without it, the node is a combined node in KRaft mode. */
  zookeeper: string | undefined;
  /** The options of the JVM, with the class path. */
  java: readonly string[];
  set: Overrides<AnyProperties>;
}

const host = '127.0.0.1';
const readyWithinMs = 180_000;
/** Full JIT optimization costs a short-lived JVM more than it gains. */
const briefly = ['-XX:TieredStopAtLevel=1'];

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';

const unreplicatedInternalTopics = {
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};

/** The command that runs a node. `java` has the options of the JVM, with the class path. */
export const kafkaCommand = (config: string, java: readonly string[]) => ['java', ...java, 'kafka.Kafka', config];

/** Formats a node's log directories. `flags` are further arguments of `kafka-storage format`. */
export function formatKafkaNode(
  config: string,
  { java, clusterId, flags = [] }: { java: readonly string[]; clusterId: string; flags?: readonly string[] },
) {
  const args = ['kafka.tools.StorageTool', 'format', '--config', config, `--cluster-id=${clusterId}`, ...flags];
  return run('java', [...java, ...args], { timeoutMs: readyWithinMs });
}

/**
 * Starts combined nodes with fresh data, and resolves when they accept connections. `set` adds to their configuration,
 * `javaOptions` are for benchmarks. `saslPort` adds a SASL_PLAINTEXT listener to a single node. With the address
 * `zookeeper`, the nodes are brokers in ZooKeeper mode, which needs the `classPath` of an older version. `stop` also
 * deletes their data.
 */
export async function startApacheKafka({
  set = {},
  nodes: count = 1,
  javaOptions = briefly,
  saslPort,
  zookeeper,
  classPath = kafkaClassPath(),
}: ApacheKafkaOptions = {}) {
  const directory = temporaryDirectory('apache-kafka');
  const sasl = saslPort ? { SASL_PLAINTEXT: `${host}:${saslPort}` } : {};
  const plans: KafkaNodePlan[] = [];
  for (let id = 1; id <= count; id += 1)
    plans.push({ id, listeners: { PLAINTEXT: await freeAddress(), ...sasl, CONTROLLER: await freeAddress() } });
  const nodes = plans.map((plan) =>
    configureKafkaNode(plan, {
      directory,
      plans,
      zookeeper,
      java: ['-Xmx512m', ...javaOptions, '-cp', classPath],
      set: (properties) => amended({ ...properties, ...unreplicatedInternalTopics }, set),
    }),
  );
  const stop = async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    for (const node of nodes) await node.start();
    await Promise.all(nodes.map((node) => node.isReady()));
  } catch (error) {
    await stop();
    throw error;
  }
  return { address: nodes.map(({ address }) => address).join(), nodes, stop };
}

/** Writes the configuration of a node, and returns a handle that starts and kills it. */
export function configureKafkaNode(
  { id, listeners }: KafkaNodePlan,
  { directory, plans, zookeeper, java, set }: NodeOptions,
) {
  const config = join(directory, `server-${id}.properties`);
  const data = join(directory, `data-${id}`);
  const address = listeners.PLAINTEXT!;
  const { CONTROLLER: _controller, ...forClients } = listeners;
  const advertised = listenersText(forClients);
  const ofMode =
    zookeeper === undefined
      ? { ...nodeProperties({ roles: ['broker', 'controller'], id, listeners }), ...staticQuorum(plans) }
      : { 'broker.id': `${id}`, listeners: advertised, 'zookeeper.connect': zookeeper };
  const properties: Record<string, string> = { ...ofMode, 'advertised.listeners': advertised, 'log.dirs': data };
  writeProperties(config, amended(properties, set));
  let server: Program | undefined;
  return {
    id,
    address,
    listeners,
    /** The node's log directory. */
    data,
    get pid() {
      return server!.pid;
    },
    /** Starts or restarts the node. In KRaft mode, a missing log directory is formatted with `clusterId`. */
    async start(clusterId = CLUSTER_ID) {
      if (zookeeper === undefined && !existsSync(data)) await formatKafkaNode(config, { java, clusterId });
      server = startProgram(`Apache Kafka node ${id}`, kafkaCommand(config, java));
    },
    async kill(signal: NodeJS.Signals = 'SIGKILL') {
      await server?.kill(signal, readyWithinMs);
    },
    isReady: () => untilListening(server!, address),
  };
}

/** Waits until `program` accepts connections at `address`. The error has the end of the program's output. */
export function untilListening(program: Program, address: string) {
  const isOpen = () =>
    new Promise<boolean>((resolve) => {
      const socket = connect(Number(address.split(':')[1]), host, () => (socket.destroy(), resolve(true)));
      socket.on('error', () => resolve(false));
    });
  return program.until(`a listener at ${address}`, readyWithinMs, isOpen).catch((error) => {
    throw withDetails(error, program.output());
  });
}
