import { spawn } from 'node:child_process';
import kafkajs from 'kafkajs';
import { metadataOf, produceLines } from '../harness/clients/kcat.mjs';
import { coordinatorOf } from '../harness/clients/offsets-topic.mjs';
import { milena, milenaJson } from '../harness/cluster.mjs';
import { expect, run as runCommand, until, withDetails } from '../harness/process.mjs';
import { kafkajsSecurity } from '../harness/secured/client-security.mjs';

export const title = '`milena consume` skips aborted transactions, and prints every record across the loss of a broker';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'rotation';
export const timeoutMs = 300_000;
export const covers = ['apps/milena/src/commands/records/consume.ts', 'apps/milena/src/commands/records/'];

/** Every order of three brokers, so that the two partitions of a dead leader move to different brokers. */
const assignments = ['123', '132', '213', '231', '312', '321'].map((ids) => [...ids].map(Number));
const settleMs = 120_000;

function kafkajsClient({ bootstrap }) {
  const retry = { retries: 30, maxRetryTime: 1_000 };
  return new kafkajs.Kafka({
    ...kafkajsSecurity(),
    brokers: bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    retry,
  });
}

async function createTopic(cluster, topic, replicaLists) {
  const admin = kafkajsClient(cluster).admin();
  await admin.connect();
  const replicaAssignment = replicaLists.map((replicas, partition) => ({ partition, replicas }));
  await admin
    .createTopics({ topics: [{ topic, replicaAssignment }], waitForLeaders: false })
    .finally(() => admin.disconnect());
  await until(`every broker to know topic ${topic}`, settleMs, async () => {
    const views = await Promise.all(cluster.bootstrap.split(',').map((broker) => metadataOf(broker, topic)));
    return views.every(({ topics }) => topics[0]?.partitions.length === replicaLists.length);
  });
}

/** One producer aborts several transactions, and a single Fetch response contains them all. */
async function checkTransactions(cluster) {
  const topic = 'transactions';
  await createTopic(cluster, topic, assignments.slice(0, 1));
  const producer = kafkajsClient(cluster).producer({ transactionalId: 'cli-consumer' });
  await producer.connect();
  try {
    for (const value of ['aborted-1', 'committed-1', 'aborted-2', 'committed-2']) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ key: value, value }] });
      await (value.startsWith('aborted') ? transaction.abort() : transaction.commit());
    }
  } finally {
    await producer.disconnect();
  }
  const expectOutput = async (args, expected) => {
    const command = [milena, 'consume', topic, '-b', cluster.bootstrap, ...args];
    const { stdout: printed } = await runCommand(process.execPath, command);
    expect(printed === expected, `milena consume ${args.join(' ')} printed:\n${printed}`);
  };
  // The last marker is written asynchronously, and `--count` waits for it.
  for (const args of [['--count', '2'], ['--exit'], ['--exit', '--group', topic]])
    await expectOutput(args, 'committed-1\ncommitted-2\n');
  // Only a transaction marker follows the committed offset.
  await expectOutput(['--exit', '--group', topic], '');
}

function startConsumer(name, args) {
  const child = spawn(process.execPath, [milena, 'consume', ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  const consumer = { name, child, stdout: '', stderr: '', isClosed: false };
  child.stdout.on('data', (chunk) => (consumer.stdout += chunk));
  child.stderr.on('data', (chunk) => (consumer.stderr += chunk));
  child.once('close', () => (consumer.isClosed = true));
  return consumer;
}

const linesOf = ({ stdout }) => stdout.split('\n').slice(0, -1);

/** Produces the values with themselves as keys, and waits until every consumer has printed them. */
async function produceAndRead({ bootstrap }, topic, values, consumers) {
  await produceLines(bootstrap, topic, values.map((value) => `${value}:${value}\n`).join(''), { isKeyed: true });
  for (const consumer of consumers)
    await until(`the consumer ${consumer.name} to print all records`, settleMs, () => {
      expect(!consumer.isClosed, `the consumer ${consumer.name} exited:\n${consumer.stderr}`);
      return values.every((value) => linesOf(consumer).includes(value));
    });
}

/**
 * Kills the only bootstrap server of two consumers, which also coordinates the group. The member of the group starts at
 * the end of the empty topic, and must not skip to the new end when it reconnects.
 */
async function checkFailover(cluster, consumers, note) {
  const topic = 'orders';
  const group = 'billing';
  await createTopic(cluster, topic, assignments);
  const victim = await coordinatorOf(cluster, group);
  const address = (await metadataOf(cluster.bootstrap, topic)).brokers.find(({ id }) => id === victim).name;
  const alone = startConsumer('without a group', [topic, '-b', address]);
  consumers.push(alone, startConsumer('in a group', [topic, '-b', address, '--group', group, '--offset', 'end']));
  await until('the commit of the start offsets', settleMs, async () => {
    const described = await milenaJson('group', 'describe', group, '-b', address).catch(() => []);
    return described[0]?.offsets.filter(({ committed }) => committed === 0).length === assignments.length;
  });
  await produceAndRead(cluster, topic, ['first'], consumers);
  await cluster.kill9('broker', victim);
  const killedAt = performance.now();
  const values = Array.from({ length: 100 }, (_, index) => `value-${index}`);
  await produceAndRead(cluster, topic, values, consumers);
  note(`all records printed ${Math.round(performance.now() - killedAt)} ms after kill -9 of broker ${victim}`);
  expect(alone.stderr.includes('; reconnecting'), `the consumer reported no reconnect:\n${alone.stderr}`);
  expect(new Set(linesOf(alone)).size === linesOf(alone).length, `records were printed twice:\n${alone.stdout}`);
}

/** Without any reachable broker, the consumers exit with the connection error. */
async function checkOutage(cluster, consumers) {
  for (const id of cluster.ids('broker')) if (cluster.isAlive('broker', id)) cluster.signal('broker', id, 'SIGKILL');
  for (const consumer of consumers) {
    await until(`the consumer ${consumer.name} to exit`, settleMs, () => consumer.isClosed);
    expect(
      consumer.child.exitCode === 1 &&
        /^(milena: .*\n)*milena: topic orders: connect ECONNREFUSED .*\n$/.test(consumer.stderr),
      `the consumer ${consumer.name} exited with ${consumer.child.exitCode}:\n${consumer.stderr}`,
    );
  }
}

export async function run(note, { startCluster }) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, set: ['transaction.state.log.num.partitions=1'] });
  const consumers = [];
  try {
    await checkTransactions(cluster);
    await checkFailover(cluster, consumers, note);
    await checkOutage(cluster, consumers);
  } catch (error) {
    throw withDetails(error, consumers.map(({ stderr }) => stderr).join(''));
  } finally {
    for (const { child } of consumers) child.kill('SIGKILL');
    await cluster.stop();
  }
}
