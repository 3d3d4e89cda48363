// A three-broker Apache Kafka cluster that keeps its data across clean shutdowns: 3.9 with ZooKeeper, or 4.x with KRaft.
import { join } from 'node:path';
import { configureKafkaNode, untilListening, type KafkaNodePlan } from '../apache-kafka.ts';
import { JAVA_WARNINGS_ONLY, startProgram, type Program } from '../background-program.ts';
import { kafka3ClassPath, kafkaClassPath } from '../prerequisites.ts';
import { freeAddress, freeListeners } from '../properties.ts';

/** Where a Kafka cluster stores its metadata. */
export type MetadataMode = 'zookeeper' | 'kraft';

const javaOptions = [JAVA_WARNINGS_ONLY, '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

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

const authorizers = {
  zookeeper: 'kafka.security.authorizer.AclAuthorizer',
  kraft: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};

export type KafkaCluster = Awaited<ReturnType<typeof configureKafkaCluster>>;

/** Writes the configuration of a cluster in `directory`, on free ports. */
export async function configureKafkaCluster(directory: string, mode: MetadataMode) {
  const plans: KafkaNodePlan[] = [];
  for (const id of [1, 2, 3]) plans.push({ id, listeners: await freeListeners(['PLAINTEXT', 'SASL', 'CONTROLLER']) });
  const zookeeper = mode === 'zookeeper' ? await freeAddress() : undefined;
  const java = [...javaOptions, '-cp', mode === 'kraft' ? kafkaClassPath() : kafka3ClassPath()];
  const set = { ...commonProperties, 'authorizer.class.name': authorizers[mode] };
  const nodes = plans.map((plan) => configureKafkaNode(plan, { directory, plans, zookeeper, java, set }));
  let zookeeperServer: Program | undefined;
  return {
    directory,
    mode,
    nodes,
    bootstrap: nodes.map(({ address }) => address).join(),
    /** Listeners that require SCRAM-SHA-256 and enforce ACLs. */
    saslBootstrap: nodes.map(({ listeners }) => listeners.SASL).join(),
    /** Resolves when the brokers accept connections. ZooKeeper runs until `kill`, because `milena adopt` reads from it. */
    async start() {
      if (zookeeper !== undefined && zookeeperServer === undefined) {
        const options = ['-Dzookeeper.admin.enableServer=false', '-Dzookeeper.preAllocSize=1024'];
        const main = 'org.apache.zookeeper.server.ZooKeeperServerMain';
        const args = [...java, ...options, main, zookeeper.split(':')[1]!, join(directory, 'zookeeper')];
        zookeeperServer = startProgram('ZooKeeper', ['java', ...args]);
        await untilListening(zookeeperServer, zookeeper);
      }
      await Promise.all(nodes.map((node) => node.start()));
      await Promise.all(nodes.map((node) => node.isReady()));
    },
    /** Shuts the brokers down cleanly. All stop at once, because a combined node needs the quorum to shut down. */
    stop: () => Promise.all(nodes.map((node) => node.kill('SIGTERM'))),
    /** Kills every process, ZooKeeper included. */
    kill: () => Promise.all([...nodes.map((node) => node.kill()), zookeeperServer?.kill()]),
  };
}
