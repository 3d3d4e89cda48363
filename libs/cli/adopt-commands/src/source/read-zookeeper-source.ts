import { CommandFailure } from '@milena/cli-runtime';
import { withZookeeper, zookeeperFailure } from '@milena/cli-runtime/zookeeper';
import { callTo, readClusterIdBody } from '@milena/zookeeper';
import { CorruptZnode, loadCluster, type ClusterZnodes, type LoadedCluster } from '@milena/zookeeper-controller';
import { readCluster } from '@milena/zookeeper-controller-server';
import type { ZookeeperSession } from '@milena/zookeeper-driver';
import { blocker, note, type Finding } from '../finding';
import type { KafkaSource } from './kafka-source';

/** Reads the metadata of a cluster in ZooKeeper mode, and writes nothing. Throws a CommandFailure. */
export function readZookeeperSource(connect: string, configFile: string): Promise<KafkaSource> {
  return withZookeeper({ connect, configFile }, async (session) => {
    const cluster = await read(session, '/cluster/id');
    if (cluster === undefined) throw new CommandFailure(3, `ZooKeeper at ${connect} has no Kafka cluster`);
    const znodes = await readCluster(session);
    if (znodes === undefined)
      throw new CommandFailure(1, `failed to read Kafka's znodes from ${connect}; check the connection and their ACLs`);
    const { records, leftOut } = loadZnodes(znodes);
    const running = znodes.children('/brokers/ids');
    const deleted = znodes.children('/admin/delete_topics');
    return {
      clusterId: readClusterIdBody(cluster.data),
      records: records.filter(({ type }) => type !== 'FeatureLevelRecord' && type !== 'RegisterBrokerRecord'),
      features: new Map(),
      brokers: [],
      voters: [],
      findings: [
        ...[...running].map((id) => blocker(`broker ${id} is running: it is registered in ZooKeeper; stop it`)),
        ...[...deleted].map((name) => note(`topic ${name} is marked for deletion and is left out`)),
        ...leftOut.map(({ message }) => blocker(`${message}; fix or delete the znode`)),
        ...(await unreadStateFindings(session)),
      ],
    };
  });
}

/** Converts Kafka's znodes to records. Throws a CommandFailure for a corrupt topic, or one without an id. */
export function loadZnodes(znodes: ClusterZnodes): LoadedCluster {
  try {
    return loadCluster(znodes, () => {
      const hint = 'run Kafka once with inter.broker.protocol.version 2.8 or later';
      throw new CommandFailure(1, `a topic has no topic id; ${hint}`);
    });
  } catch (cause) {
    if (!(cause instanceof CorruptZnode)) throw cause;
    throw new CommandFailure(1, cause.message, { cause });
  }
}

/** Reports the state in ZooKeeper that `loadCluster` does not convert. */
async function unreadStateFindings(session: ZookeeperSession): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const children = async (path: string): Promise<number> => (await read(session, path))?.stat.numChildren ?? 0;
  if ((await read(session, '/migration')) !== undefined)
    findings.push(blocker('the znode /migration exists: the metadata may have moved to KRaft; finish or roll back'));
  if ((await read(session, '/admin/reassign_partitions')) !== undefined)
    findings.push(blocker('the znode /admin/reassign_partitions exists; let Kafka finish the reassignment'));
  const tokens = await children('/delegation_token/tokens');
  if (tokens > 0) findings.push(note(`${tokens} delegation token(s) are left out; their clients cannot authenticate`));
  const groups = await children('/consumers');
  if (groups > 0) findings.push(note(`the offsets of ${groups} group(s) under /consumers stay in ZooKeeper`));
  return findings;
}

async function read(session: ZookeeperSession, path: string) {
  const result = await session.request(callTo.getData(path));
  if (result.ok) return result.value;
  if (result.error === 'NoNode') return undefined;
  throw zookeeperFailure(`failed to read ${path}`, result.error);
}
