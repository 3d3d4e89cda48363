// A three-broker Apache Kafka cluster that keeps its data across clean shutdowns: 3.9 with ZooKeeper, or 4.x with KRaft.
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isOpen } from '../apache-kafka.ts';
import { kafka3ClassPath, kafkaClassPath } from '../prerequisites.ts';
import { expect, run, until } from '../process.ts';
import { reservePort, writeProperties } from '../properties.ts';

/** Where a Kafka cluster stores its metadata. */
export type MetadataMode = 'zookeeper' | 'kraft';

interface KafkaNode {
  id: number;
  port: number;
  saslPort: number;
  controllerPort: number;
  /** The path of the node's properties file. */
  config: string;
  /** The node's log directory. */
  data: string;
}

const host = '127.0.0.1';
const withinMs = 180_000;
const javaOptions = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const hasEnded = (child: ChildProcess) => child.exitCode !== null || child.signalCode !== null;

const commonProperties = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'listener.name.sasl.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.backoff.ms': '500',
  'log.cleaner.dedupe.buffer.size': '4194304',
};

export class KafkaCluster {
  readonly directory: string;
  readonly mode: MetadataMode;
  readonly nodes: readonly KafkaNode[];
  readonly zookeeperPort: number;
  readonly zookeeperAddress: string;
  readonly bootstrap: string;
  /** Listeners that require SCRAM-SHA-256 and enforce ACLs. */
  readonly saslBootstrap: string;
  readonly java: readonly string[];
  #brokers: ChildProcess[] = [];
  #zookeeper: ChildProcess | undefined;

  /**
   * Writes the configuration of a cluster in `directory`, on free ports. Data that `directory` already holds is used.
   */
  static async open(directory: string, mode: MetadataMode) {
    const nodes = [];
    for (const id of [1, 2, 3]) {
      const port = await reservePort();
      const saslPort = await reservePort();
      const controllerPort = await reservePort();
      const config = join(directory, `server-${id}.properties`);
      const data = join(directory, `data-${id}`);
      nodes.push({ id, port, saslPort, controllerPort, config, data });
    }
    return new KafkaCluster({ directory, mode, nodes, zookeeperPort: await reservePort() });
  }

  constructor({
    directory,
    mode,
    nodes,
    zookeeperPort,
  }: {
    directory: string;
    mode: MetadataMode;
    nodes: readonly KafkaNode[];
    zookeeperPort: number;
  }) {
    this.directory = directory;
    this.mode = mode;
    this.nodes = nodes;
    this.zookeeperPort = zookeeperPort;
    this.zookeeperAddress = `${host}:${zookeeperPort}`;
    this.bootstrap = nodes.map(({ port }) => `${host}:${port}`).join(',');
    this.saslBootstrap = nodes.map(({ saslPort }) => `${host}:${saslPort}`).join(',');
    this.java = [...javaOptions, '-cp', mode === 'kraft' ? kafkaClassPath() : kafka3ClassPath()];
    for (const node of nodes) writeProperties(node.config, this.#properties(node));
  }

  #properties({ id, port, saslPort, controllerPort, data }: KafkaNode) {
    const listeners = `PLAINTEXT://${host}:${port},SASL://${host}:${saslPort}`;
    const common = { ...commonProperties, listeners, 'advertised.listeners': listeners, 'log.dirs': data };
    if (this.mode === 'zookeeper') {
      return {
        'broker.id': `${id}`,
        ...common,
        'zookeeper.connect': this.zookeeperAddress,
        'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
      };
    }
    return {
      'process.roles': 'broker,controller',
      'node.id': `${id}`,
      ...common,
      listeners: `${listeners},CONTROLLER://${host}:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': this.nodes.map((node) => `${node.id}@${host}:${node.controllerPort}`).join(','),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    };
  }

  /** Starts ZooKeeper unless it runs. It keeps running until `kill`, because `milena adopt` reads from it. */
  async startZookeeper() {
    if (this.mode !== 'zookeeper' || this.#zookeeper !== undefined) return;
    const main = 'org.apache.zookeeper.server.ZooKeeperServerMain';
    const options = ['-Dzookeeper.admin.enableServer=false', '-Dzookeeper.preAllocSize=1024'];
    const args = [...options, main, `${this.zookeeperPort}`, join(this.directory, 'zookeeper')];
    this.#zookeeper = this.#spawn('zookeeper', args);
    await this.#listens(this.#zookeeper, 'zookeeper', this.zookeeperPort);
  }

  /** Starts the brokers, and resolves when they accept connections. */
  async start() {
    await this.startZookeeper();
    const unformatted = this.nodes.filter(({ data }) => this.mode === 'kraft' && !existsSync(data));
    const format = [...this.java, 'kafka.tools.StorageTool', 'format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c'];
    await Promise.all(unformatted.map(({ config }) => run('java', [...format, config], { timeoutMs: withinMs })));
    this.#brokers = this.nodes.map(({ id, config }) => this.#spawn(`server-${id}`, ['kafka.Kafka', config]));
    await Promise.all(this.nodes.map(({ id, port }, at) => this.#listens(this.#brokers[at]!, `server-${id}`, port)));
  }

  /** Shuts the brokers down cleanly. All stop at once, because a combined node needs the quorum to shut down. */
  async stop() {
    for (const broker of this.#brokers) broker.kill('SIGTERM');
    await until('Apache Kafka to shut down', withinMs, () => this.#brokers.every(hasEnded));
  }

  /** Kills every process, ZooKeeper included. */
  async kill() {
    const all = [...this.#brokers, ...(this.#zookeeper === undefined ? [] : [this.#zookeeper])];
    for (const child of all) child.kill('SIGKILL');
    await until('Apache Kafka to end', withinMs, () => all.every(hasEnded));
  }

  #spawn(name: string, args: readonly string[]) {
    const log = openSync(join(this.directory, `${name}.out`), 'w');
    const quiet = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
    const child = spawn('java', [...quiet, ...this.java, ...args], { stdio: ['ignore', log, log] });
    closeSync(log);
    return child;
  }

  #listens(child: ChildProcess, name: string, port: number) {
    return until(`${name} to start`, withinMs, () => {
      const log = () => readFileSync(join(this.directory, `${name}.out`), 'utf8').slice(-4_000);
      if (hasEnded(child)) expect(false, `${name} has ended\n${log()}`);
      return isOpen(port);
    });
  }
}
