// Time until every consumer has an assignment when all join at once, with both group protocols, and the number of
// partitions that move in a rolling restart of static members. Uses Java consumers with defaults in one process. The
// first round is a warm-up.
// GROUP_JOINS_MEMBERS (100)
// GROUP_JOINS_ROUNDS (4)
// GROUP_JOINS_PROTOCOLS (classic,consumer)
// GROUP_JOINS_STARTED_AGAIN (3): members restarted in the last round
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { startApacheKafka } from '../conformance/harness/apache-kafka.mjs';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { kafkaClassPath, unmet } from '../conformance/harness/prerequisites.mjs';
import { run as runCommand, spread } from '../conformance/harness/process.mjs';

const members = Number(process.env.GROUP_JOINS_MEMBERS ?? '100');
const rounds = Number(process.env.GROUP_JOINS_ROUNDS ?? '4');
const partitions = 2 * members;
const protocols = (process.env.GROUP_JOINS_PROTOCOLS ?? 'classic,consumer').split(',');
const startedAgain = Number(process.env.GROUP_JOINS_STARTED_AGAIN ?? '3');
const topic = 'events';

export const title = `${members} consumers join a group of ${partitions} partitions at once, ${rounds} rounds`;

async function measure(bootstrap, print) {
  const admin = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions }], waitForLeaders: true });
  await admin.disconnect();
  for (const protocol of protocols) {
    const program = join(import.meta.dirname, 'group-joins', 'GroupJoins.java');
    const args = [bootstrap, topic, partitions, protocol, members, rounds, startedAgain].map(String);
    const jvm = ['-Xmx1g', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
    const { stdout } = await runCommand('java', [...jvm, program, ...args], { timeoutMs: 600_000 });
    const told = (what) => [...stdout.matchAll(new RegExp(`^${what} (\\d+)$`, 'gm'))].map(([, value]) => Number(value));
    const moved = told('moved').reduce((sum, each) => sum + each, 0);
    print(`${protocol}: ${spread(told('joined').slice(1))}; ${startedAgain} started again, ${moved} partitions moved`);
  }
}

export async function run(print) {
  const missing = await unmet(['kafkaTools']);
  if (missing !== undefined) return print(`skipped: ${missing}`);
  const cluster = await startCluster({ controllers: 1, brokers: 1 });
  await measure(cluster.bootstrap, (line) => print(`Milena, ${line}`)).finally(() => cluster.stop());
  const kafka = await startApacheKafka({ javaOptions: [] });
  await measure(kafka.address, (line) => print(`Apache Kafka, ${line}`)).finally(() => kafka.stop());
}
