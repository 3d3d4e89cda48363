import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produce } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { kafka3ClassPath } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { startZookeeperMode, type ZookeeperModeCluster } from '../harness/zookeeper-mode.ts';

interface Attempt {
  user: string;
  topic: string;
  password?: string;
  clientId?: string;
}

export const title =
  'ZooKeeper mode enforces ACLs, quotas and SCRAM users after a failover and a restart, in the znodes of Kafka 3.9';
export const needs = ['kcat', 'kafkaTools', 'zookeeperTools', 'kafka3'];
export const tier = 'affected';
export const timeoutMs = 420_000;

const set = [
  'authorizer.class.name=kafka.security.authorizer.AclAuthorizer',
  'super.users=User:ANONYMOUS',
  'sasl.enabled.mechanisms=SCRAM-SHA-256',
];
/** A client id that must be percent-encoded in its znode name. */
const SLOW_CLIENT = 'slow client*';

/** Runs a tool of Kafka 3.9 that reads and writes the znodes itself, and returns its output. */
async function kafka3Tool(mainClass: string, ...args: string[]) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafka3ClassPath(), mainClass];
  return (await runCommand('java', [...java, ...args], { timeoutMs: 90_000 })).stdout;
}
const kafka3Acls = ({ address }: ZookeeperModeCluster, ...args: string[]) =>
  kafka3Tool('kafka.admin.AclCommand', '--authorizer-properties', `zookeeper.connect=${address}`, ...args);
const kafka3Configs = ({ address }: ZookeeperModeCluster, ...args: string[]) =>
  kafka3Tool('kafka.admin.ConfigCommand', '--zookeeper', address, ...args);

/** Produces one record of 50 kB. Returns what kcat printed, after `ok` or `failed`. */
function produceAs(cluster: Cluster, { user, topic, password = `${user}-secret`, clientId = 'fast' }: Attempt) {
  const servers = cluster.ids('broker').map((id) => cluster.listener('broker', id, 'SASL_PLAINTEXT'));
  const settings = Object.entries({
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-256',
    'sasl.username': user,
    'sasl.password': password,
    'client.id': clientId,
    'message.timeout.ms': 5_000,
  }).map(([key, value]) => `${key}=${value}`);
  return produce(servers.join(), topic, 'x'.repeat(50_000), { settings, timeoutMs: 30_000 }).then(
    ({ stderr }) => `ok ${stderr}`,
    ({ message }: Error) => `failed ${message}`,
  );
}

async function checkEnforced(cluster: Cluster, user: string) {
  const attempt = (options: Partial<Attempt>) => produceAs(cluster, { user, topic: 'app-events', ...options });
  await until(`${user} to produce`, 60_000, async () => (await attempt({})).startsWith('ok'));
  for (const topic of ['app-secret', 'other']) {
    const outcome = await attempt({ topic });
    expect(/^failed.*authorization failed/is.test(outcome), `${user} produced to ${topic}: ${outcome}`);
  }
  const outcome = await attempt({ password: 'wrong' });
  expect(/^failed.*authentication/is.test(outcome), `${user} produced with a wrong password: ${outcome}`);
  const isThrottled = async () => /throttled/.test(await attempt({ clientId: SLOW_CLIENT }));
  await until(`${user} to be throttled`, 30_000, isThrottled);
}

async function createAlice({ bootstrap }: Cluster) {
  const topics = ['app-events', 'app-secret', 'other'];
  for (const topic of topics) await createTopic(bootstrap, topic, { partitions: 1, replicas: 2 });
  const acls = (...args: string[]) => kafkaTool('kafka-acls', bootstrap, '--add', '--operation', 'Write', ...args);
  const configs = (...args: string[]) => kafkaTool('kafka-configs', bootstrap, '--alter', '--add-config', ...args);
  await Promise.all([
    acls('--allow-principal', 'User:alice', '--topic', 'app-', '--resource-pattern-type', 'prefixed'),
    acls('--deny-principal', 'User:*', '--topic', 'app-secret'),
    configs('SCRAM-SHA-256=[password=alice-secret]', '--user', 'alice'),
    configs('producer_byte_rate=1024', '--user-defaults', '--client', SLOW_CLIENT),
  ]);
}

/** Kafka's tools read what Milena wrote, and add the user bob, whom the next controller loads. */
async function exchangeWithKafka(cluster: ZookeeperModeCluster) {
  const bob = ['--allow-principal', 'User:bob', '--operation', 'Write', '--topic', 'app-events'];
  const [acls, user] = await Promise.all([
    kafka3Acls(cluster, '--list'),
    kafka3Configs(cluster, '--describe', '--user', 'alice'),
    kafka3Acls(cluster, '--add', ...bob),
    kafka3Configs(cluster, '--alter', '--add-config', 'SCRAM-SHA-256=[password=bob-secret]', '--user', 'bob'),
  ]);
  for (const pattern of [
    /name=app-, patternType=PREFIXED.*\s+\(principal=User:alice, host=\*, operation=WRITE, permissionType=ALLOW/,
    /name=app-secret, patternType=LITERAL.*\s+\(principal=User:\*, host=\*, operation=WRITE, permissionType=DENY/,
  ])
    expect(pattern.test(acls), `Kafka lists these ACLs: ${acls}`);
  expect(/SCRAM-SHA-256=/.test(user), `Kafka describes this user: ${user}`);
}

export async function run() {
  const cluster = await startZookeeperMode({ brokers: 2, set, extraListeners: ['SASL_PLAINTEXT'] });
  try {
    await createAlice(cluster);
    await checkEnforced(cluster, 'alice');
    await exchangeWithKafka(cluster);
    await cluster.inEveryIsr('app-events', await cluster.killController(), 60_000);
    for (const user of ['alice', 'bob']) await checkEnforced(cluster, user);
    await cluster.restartAll('SIGTERM');
    for (const user of ['alice', 'bob']) await checkEnforced(cluster, user);
    await kafkaTool('kafka-acls', cluster.bootstrap, '--remove', '--force', '--topic', 'app-events');
    const isDenied = async () =>
      /authorization failed/i.test(await produceAs(cluster, { user: 'bob', topic: 'app-events' }));
    await until('bob to lose his access', 30_000, isDenied);
  } finally {
    await cluster.stop();
  }
}
