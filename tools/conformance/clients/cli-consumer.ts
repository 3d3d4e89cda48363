import { spawn } from 'node:child_process';
import { once } from 'node:events';
import kafkajs from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { metadataOf, produceLines } from '../harness/clients/kcat.ts';
import { coordinatorOf } from '../harness/clients/offsets-topic.ts';
import { milena, milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { expect, until, withDetails } from '../harness/process.ts';
import { kafkajsSecurity } from '../harness/secured/client-security.ts';

export const title = '`milena consume` prints every record that it can reach while brokers hang, die and return';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

/** Every order of three brokers, so that the two partitions of a dead leader move to different brokers. */
const assignments = ['123', '132', '213', '231', '312', '321'].map((ids) => [...ids].map(Number));
const settleMs = 120_000;
/** For what takes a second or less on an idle machine, and must not wait for a request timeout of 30 s. */
const promptMs = 5_000;

function kafkajsClient({ bootstrap }: Cluster) {
  const retry = { retries: 30, maxRetryTime: 1_000 };
  return new kafkajs.Kafka({
    ...kafkajsSecurity(),
    brokers: bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    retry,
  });
}

async function createAssignedTopic(cluster: Cluster, topic: string, replicaLists: readonly number[][]) {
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

function startConsumer(name: string, args: readonly string[]) {
  const child = spawn(process.execPath, [milena, 'consume', ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  const consumer = { name, child, stdout: '', stderr: '', isClosed: false };
  child.stdout.on('data', (chunk: Buffer) => (consumer.stdout += chunk));
  child.stderr.on('data', (chunk: Buffer) => (consumer.stderr += chunk));
  child.once('close', () => (consumer.isClosed = true));
  return consumer;
}

type CliConsumer = ReturnType<typeof startConsumer>;

const linesOf = ({ stdout }: CliConsumer) => stdout.split('\n').slice(0, -1);

/** Produces the values with themselves as keys, and waits until every consumer has printed them. */
async function produceAndRead({ bootstrap }: Cluster, topic: string, values: string[], consumers: CliConsumer[]) {
  await produceLines(bootstrap, topic, values.map((value) => `${value}:${value}\n`).join(''), { isKeyed: true });
  for (const consumer of consumers)
    await until(`the consumer ${consumer.name} to print all records`, settleMs, () => {
      expect(!consumer.isClosed, `the consumer ${consumer.name} exited:\n${consumer.stderr}`);
      return values.every((value) => linesOf(consumer).includes(value));
    });
}

/** Sends SIGINT, and expects a prompt exit with code 0. */
async function interrupt(consumer: CliConsumer) {
  consumer.child.kill('SIGINT');
  await until(`the consumer ${consumer.name} to exit after SIGINT`, promptMs, () => consumer.isClosed);
  expect(consumer.child.exitCode === 0, `the consumer ${consumer.name} exited with ${consumer.child.exitCode}`);
}

/** The reader of the output exits right after the first record, before the first periodic commit. */
async function checkClosedPipe(cluster: Cluster, consumers: CliConsumer[]) {
  const topic = 'pipe';
  await createAssignedTopic(cluster, topic, assignments.slice(0, 1));
  await produceLines(cluster.bootstrap, topic, 'read\n');
  const consumer = startConsumer('with a closed pipe', [topic, '-b', cluster.bootstrap, '--group', topic]);
  consumers.push(consumer);
  await once(consumer.child.stdout, 'data');
  consumer.child.stdout.destroy();
  await produceLines(cluster.bootstrap, topic, 'unread\n');
  await until('the consumer to exit after its pipe closed', settleMs, () => consumer.isClosed);
  const { state, offsets } = (await milenaJson('group', 'describe', topic, '-b', cluster.bootstrap))[0]!;
  const outcome = `exit code ${consumer.child.exitCode}, group ${state}, committed offset ${offsets[0]?.committed}`;
  expect(outcome === 'exit code 0, group Empty, committed offset 1', `after a closed pipe: ${outcome}`);
}

/** Broker 3 hangs. Its partition of one topic goes offline, and its partition of another topic moves to broker 2. */
async function checkHungBroker(cluster: Cluster, consumers: CliConsumer[], note: Note) {
  await createAssignedTopic(cluster, 'single', [[1], [3]]);
  await createAssignedTopic(cluster, 'moving', [[3, 2, 1]]);
  const address = (await metadataOf(cluster.bootstrap, 'single')).brokers.find(({ id }) => id === 1)!.name;
  const produceWithCli = (topic: string, partition: string, value: string) =>
    runMilena(['produce', topic, '-p', partition, '-b', address], { input: value });
  const start = (name: string, ...args: string[]) =>
    consumers[consumers.push(startConsumer(name, [...args, '-b', address])) - 1]!;
  const printed = (consumer: CliConsumer, value: string, withinMs: number) =>
    until(`the consumer ${consumer.name} to print ${value}`, withinMs, () => linesOf(consumer).includes(value));
  const running = start('running', 'single', 'moving');
  const interrupted = start('interrupted', 'single', 'moving');
  await produceWithCli('single', '1', 'before');
  for (const consumer of [running, interrupted]) await printed(consumer, 'before', settleMs);

  cluster.signal('broker', 3, 'SIGSTOP');
  await produceWithCli('single', '0', 'healthy');
  await printed(running, 'healthy', promptMs);
  await interrupt(interrupted);
  await until(
    'broker 3 to be fenced',
    settleMs,
    async () => (await metadataOf(address, 'single')).brokers.length === 2,
  );
  const fencedAt = performance.now();
  await produceWithCli('moving', '0', 'moved');
  await printed(running, 'moved', 2 * promptMs);
  note(`a record of the moved partition was printed ${Math.round(performance.now() - fencedAt)} ms after the fencing`);

  const chosen = start('of a healthy partition', 'single', '--partition', '0', '--exit');
  const all = start('of all partitions', 'single', '--exit');
  await until('the consumer of a healthy partition to exit', settleMs, () => chosen.isClosed);
  expect(chosen.stdout + chosen.stderr === 'healthy\n', `--partition 0 printed: ${chosen.stdout}${chosen.stderr}`);
  await printed(all, 'healthy', settleMs);
  await until('the report of the offline partition', settleMs, () => all.stderr.includes('single-1 has no leader'));
  // Each chunk of the input goes to the next partition that has a leader.
  const chunks = `${'x'.repeat(1_000)}\n`.repeat(300);
  await runMilena(['produce', 'single', '-b', address], { input: chunks });
  cluster.signal('broker', 3, 'SIGCONT');
  await printed(all, 'before', settleMs);
  await interrupt(running);
  await cluster.inEveryIsr('moving', 3, settleMs);
}

/**
 * Kills the only bootstrap server of two consumers, which also coordinates the group. The member of the group starts at
 * the end of the empty topic, and must not skip to the new end when it reconnects.
 */
async function checkFailover(cluster: Cluster, started: CliConsumer[], note: Note) {
  const topic = 'orders';
  const group = 'billing';
  await createAssignedTopic(cluster, topic, assignments);
  const victim = await coordinatorOf(cluster, group);
  const address = (await metadataOf(cluster.bootstrap, topic)).brokers.find(({ id }) => id === victim)!.name;
  const alone = startConsumer('without a group', [topic, '-b', address]);
  const consumers = [alone, startConsumer('in a group', [topic, '-b', address, '--group', group, '--offset', 'end'])];
  started.push(...consumers);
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
  return consumers;
}

/** Without any reachable broker, the consumers exit with the connection error of a fetch, or of a pending commit. */
async function checkOutage(cluster: Cluster, consumers: CliConsumer[]) {
  for (const id of cluster.ids('broker')) if (cluster.isAlive('broker', id)) cluster.signal('broker', id, 'SIGKILL');
  for (const consumer of consumers) {
    await until(`the consumer ${consumer.name} to exit`, settleMs, () => consumer.isClosed);
    expect(
      consumer.child.exitCode === 1 &&
        /^(milena: .*\n)*milena: (failed to commit offsets: )?cannot connect to broker .*ECONNREFUSED .*\n$/.test(
          consumer.stderr,
        ),
      `the consumer ${consumer.name} exited with ${consumer.child.exitCode}:\n${consumer.stderr}`,
    );
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, set: ['group.initial.rebalance.delay.ms=0'] });
  const consumers: CliConsumer[] = [];
  try {
    await checkClosedPipe(cluster, consumers);
    await checkHungBroker(cluster, consumers, note);
    await checkOutage(cluster, await checkFailover(cluster, consumers, note));
  } catch (error) {
    throw withDetails(error, consumers.map(({ stderr }) => stderr).join(''));
  } finally {
    for (const { child } of consumers) child.kill('SIGKILL');
    await cluster.stop();
  }
}
