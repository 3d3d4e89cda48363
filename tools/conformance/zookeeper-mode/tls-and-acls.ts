import { join } from 'node:path';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { metadataOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { zkCli } from '../harness/clients/zkcli.ts';
import { createTopic, root, type Cluster } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { readProperties, reservePort, writeProperties, type Properties } from '../harness/properties.ts';
import { startZookeeperMode, type ZookeeperModeCluster } from '../harness/zookeeper-mode.ts';

export const title =
  'brokers get their ids from Apache ZooKeeper over TLS, and ACLs protect their znodes from other clients';
export const needs = ['kcat', 'zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 120_000;

/** Self-signed key and certificate for localhost, used by all parties. */
const pem = join(root, 'libs', 'adapter', 'packet-sockets', 'testdata', 'localhost.pem');

/** Apache ZooKeeper with mutual TLS on `securePort`, and no authentication on its other port. */
const startSecured = (securePort: number) => () =>
  startApacheZookeeper({
    set: {
      secureClientPort: `${securePort}`,
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
      'ssl.keyStore.location': pem,
      'ssl.trustStore.location': pem,
      'ssl.clientAuth': 'need',
    },
  });

const settings = (connect: string): Properties => ({
  'zookeeper.connect': connect,
  'zookeeper.ssl.client.enable': 'true',
  'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
  'zookeeper.ssl.truststore.location': pem,
  'zookeeper.ssl.keystore.location': pem,
  'zookeeper.set.acl': 'true',
  'broker.id': '-1',
});

const idsOf = async ({ bootstrap }: Cluster) =>
  (await metadataOf(bootstrap)).brokers
    .map(({ id }) => id)
    .sort()
    .join();

/** Checks what a client without a certificate may do. */
async function checkUnauthenticated({ address }: ZookeeperModeCluster) {
  const outputOf = async (...command: string[]) => (await zkCli(address, ...command)).text;
  const read = await outputOf('get', '/controller');
  expect(/"brokerid":100[12]/.test(read), `unauthenticated read of /controller: ${read}`);
  for (const command of [
    ['delete', '/controller'],
    ['create', '/brokers/topics/mine'],
    ['get', '/config/brokers'],
  ]) {
    const response = await outputOf(...command);
    expect(
      /Insufficient permission|NoAuth/.test(response),
      `unauthenticated ${command.join(' ')} returned: ${response}`,
    );
  }
}

/** Starts broker 1 with another `zookeeper.connect`. It must exit with an error that matches `expected`. */
async function checkRejected(cluster: ZookeeperModeCluster, connect: string, expected: RegExp) {
  const { argv, cwd } = cluster.process('broker', 1);
  const config = cluster.configFile('broker', 1);
  writeProperties(config, { ...readProperties(config), 'zookeeper.connect': connect });
  const { code, stderr } = await runCommand(argv[0]!, argv.slice(1), { cwd, anyExit: true });
  const line = stderr.trim().split('\n').at(-1)!;
  expect(code === 1 && expected.test(line), `${code}: ${line}`);
}

/**
 * A broker rejects a log directory of another cluster, as Kafka does. If that cluster has been migrated to KRaft, the
 * broker fails for that reason, because it reads /migration before it looks at its log directories.
 */
async function checkOtherCluster(cluster: ZookeeperModeCluster, connect: string) {
  await checkRejected(cluster, `${connect}/other`, /belongs to cluster \S+, but this node is configured for cluster/);
  const progress = { kraft_controller_epoch: 1, kraft_metadata_offset: 9, kraft_metadata_epoch: 1 };
  const migration = JSON.stringify({ kraft_controller_id: 3000, ...progress, migration_id: 'a', finalized: true });
  await zkCli(cluster.zookeeper.address, 'create', '/migrated');
  await zkCli(cluster.zookeeper.address, 'create', '/migrated/migration', migration);
  await checkRejected(cluster, `${connect}/migrated`, /has been migrated to KRaft/);
}

export async function run(note: Note) {
  const securePort = await reservePort();
  const connect = `127.0.0.1:${securePort}`;
  const set = Object.entries(settings(`${connect}/clusters/kafka`)).map((setting) => setting.join('='));
  const cluster = await startZookeeperMode({ startZookeeper: startSecured(securePort), brokers: 2, set });
  try {
    expect((await idsOf(cluster)) === '1001,1002', `the brokers have ids ${await idsOf(cluster)}`);
    await createTopic(cluster.bootstrap, 'safe', { partitions: 2, replicas: 2 });
    await produceLines(cluster.bootstrap, 'safe', (stdin) => stdin.end('record\n'.repeat(10)));
    expect((await readAll(cluster.bootstrap, 'safe')).length === 10, 'not all records are there');
    await checkUnauthenticated(cluster);
    await cluster.restartAll('SIGTERM');
    expect((await idsOf(cluster)) === '1001,1002', `after a restart the brokers have ids ${await idsOf(cluster)}`);
    note('ids 1001 and 1002, also after a restart');
    await cluster.terminate('broker', 1, 20_000);
    await checkOtherCluster(cluster, connect);
  } finally {
    await cluster.stop();
  }
}
