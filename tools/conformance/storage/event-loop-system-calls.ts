import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseContext, Note } from '../harness/case-context.ts';
import { partitionsOf, produce, produceLines, readAll, readTable } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.ts';
import { traceMainThread } from '../harness/main-thread-calls.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runProgram, until } from '../harness/process.ts';

export const title =
  'after startup, the main threads of brokers and controllers make no system call on a log directory';
export const needs = ['kcat', 'python', 'rawClient', 'strace'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const boundMs = 30_000;
/** Enough records of 1,000 bytes for several segments, and for many times the write buffer. */
const records = 3_500;
const settings = [
  'auto.leader.rebalance.enable=false',
  'log.cleaner.backoff.ms=200',
  'log.dir.write.buffer.bytes=262144',
  'log.flush.offset.checkpoint.interval.ms=500',
  'log.retention.check.interval.ms=500',
  'log.scrubber.interval.ms=1000',
  'log.segment.bytes=1048576',
  'log.segment.delete.delay.ms=100',
  'offsets.topic.num.partitions=1',
  'replica.high.watermark.checkpoint.interval.ms=500',
  'transaction.state.log.num.partitions=1',
];

/** The two brokers, of which `leader` leads every topic at first. `admin` is connected to it. */
interface Brokers {
  readonly cluster: Cluster;
  readonly leader: number;
  readonly follower: number;
  readonly admin: RecordingKafkaClient;
}

const directoriesOf = (cluster: Cluster, id: number) =>
  ['', '-b'].map((suffix) => join(cluster.data, `broker-${id}${suffix}`));

const lines = (count: number, prefix = (_index: number) => '') =>
  Array.from({ length: count }, (_, index) => `${prefix(index)}${`${index}`.padEnd(1_000, '.')}\n`).join('');

/** Returns the directory of the leader's replica, unless it has none. */
const replicaOf = ({ cluster, leader }: Brokers, topic: string) =>
  directoriesOf(cluster, leader)
    .map((directory) => join(directory, `${topic}-0`))
    .find((path) => existsSync(path));

/** Returns the segment files of the leader's replica. */
function segmentsOf(brokers: Brokers, topic: string) {
  const directory = replicaOf(brokers, topic);
  if (directory === undefined) return [];
  return readdirSync(directory).flatMap((name) => (name.endsWith('.log') ? [join(directory, name)] : []));
}

const bytesOf = (brokers: Brokers, topic: string) =>
  segmentsOf(brokers, topic).reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);

/** Sends a request, and throws if the response has an error at any level. */
async function request({ admin }: Brokers, api: string, version: number, body: object) {
  const response = JSON.stringify(await admin.request(api, version, body));
  expect(!/"ErrorCode":[1-9-]|"failure"/.test(response), `${api} failed: ${response}`);
}

async function addTopic(brokers: Brokers, topic: string, configs: Record<string, string> = {}) {
  const { cluster, leader, follower } = brokers;
  const ReplicaAssignment = [{ Partition: 0, Replicas: [leader, follower] }];
  const Configs = Object.entries(configs).map(([Name, Value]) => ({ Name, Value }));
  const Topics = [{ Topic: topic, NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment, Configs }];
  await request(brokers, 'CreateTopics', 5, { Topics, TimeoutMillis: boundMs });
  await until(
    `${topic} to have a leader`,
    boundMs,
    async () => (await partitionsOf(cluster.bootstrap, topic))[0]?.leader === leader,
  );
}

const fill = ({ cluster }: Brokers, topic: string, count = records) =>
  produceLines(cluster.bootstrap, topic, lines(count), { batchRecords: 100, timeoutMs: boundMs });

const kcat = async ({ cluster }: Brokers, ...args: string[]) =>
  (await runProgram('kcat', ['-b', cluster.bootstrap, '-q', ...args], { timeoutMs: boundMs })).stdout.trim();

/** Fills a topic, and restarts the brokers with two log directories, so that they begin with logs that they have not written. */
async function prepare(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'old', { partitions: 1, replicas: 2 });
  await produceLines(cluster.bootstrap, 'old', lines(records), { batchRecords: 100 });
  const ids = cluster.ids('broker');
  for (const id of ids) {
    const file = cluster.configFile('broker', id);
    const others = readFileSync(file, 'utf8').replace(/^log\.dirs=.*$/m, '');
    writeFileSync(file, `${others}\nlog.dirs=${directoriesOf(cluster, id).join()}\n`);
    await cluster.terminate('broker', id, boundMs);
    cluster.restart('broker', id);
    await cluster.inEveryIsr('old', id, boundMs);
  }
}

async function readsAndOffsets(brokers: Brokers) {
  const middleMs = Date.now();
  await fill(brokers, 'old', 100);
  const tail = await kcat(brokers, '-C', '-t', 'old', '-o', '-1', '-c', '1', '-f', '%o');
  expect(tail === `${records + 99}`, `the last offset is ${tail}`);
  const found = await kcat(brokers, '-Q', '-t', `old:0:${middleMs}`);
  expect(found.endsWith(`offset ${records}`), `the timestamp lookup returned ${found}`);
  const consume = () => kcat(brokers, '-G', 'readers', '-X', 'auto.offset.reset=earliest', '-e', '-f', '%o\n', 'old');
  expect((await consume()).split('\n').length === records + 100, 'the group did not receive every record');
  expect((await consume()) === '', 'the group did not continue at its committed offset');
}

async function transactions(brokers: Brokers) {
  const { bootstrap } = brokers.cluster;
  await addTopic(brokers, 'transactional');
  const program = join(import.meta.dirname, '..', 'harness', 'tiered-storage', 'transaction_writer.py');
  const input = ['abort', 'commit', 'abort', 'commit'].map((ending, number) => `${number} 400 ${ending}\n`).join('');
  await runProgram(python(), [program, bootstrap, 'transactional', 'writer', '1', '1000'], {
    input,
    timeoutMs: boundMs,
  });
  await until('the committed records', boundMs, async () => (await readAll(bootstrap, 'transactional')).length === 800);
}

async function retention(brokers: Brokers) {
  await addTopic(brokers, 'retained', { 'retention.bytes': '1' });
  await fill(brokers, 'retained');
  await until('retention to delete segments', boundMs, () => segmentsOf(brokers, 'retained').length === 1);
}

async function compaction(brokers: Brokers) {
  const { bootstrap } = brokers.cluster;
  await addTopic(brokers, 'compacted', { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' });
  const input = lines(records, (index) => `${index % 10}:`);
  await produceLines(bootstrap, 'compacted', input, { batchRecords: 100, isKeyed: true });
  await until('compaction', boundMs, async () => (await readTable(bootstrap, 'compacted')).length < records / 2);
}

async function moveAndDelete(brokers: Brokers) {
  const topic = 'moved';
  await addTopic(brokers, topic);
  await fill(brokers, topic);
  const from = replicaOf(brokers, topic);
  const Dir = directoriesOf(brokers.cluster, brokers.leader).find((each) => join(each, `${topic}-0`) !== from);
  await request(brokers, 'AlterReplicaLogDirs', 2, { Dirs: [{ Dir, Topics: [{ Topic: topic, Partitions: [0] }] }] });
  await until('the move', boundMs, () => existsSync(`${Dir}/${topic}-0`) && !existsSync(from!));
  const Topics = [{ Topic: topic, Partitions: [{ Partition: 0, Offset: records - 1 }] }];
  await request(brokers, 'DeleteRecords', 2, { Topics, TimeoutMillis: boundMs });
  await until('DeleteRecords to delete segments', boundMs, () => segmentsOf(brokers, topic).length === 1);
  await request(brokers, 'DeleteTopics', 5, { TopicNames: [topic], TimeoutMillis: boundMs });
  const names = () => directoriesOf(brokers.cluster, brokers.leader).flatMap((directory) => readdirSync(directory));
  await until('the deletion of the topic', boundMs, () => !names().some((name) => name.startsWith(topic)));
}

/** Elects the follower while it is stopped and lacks the leader's last records. */
async function truncation(brokers: Brokers) {
  const { cluster, leader, follower, admin } = brokers;
  const topic = 'truncated';
  await addTopic(brokers, topic);
  await fill(brokers, topic, 900);
  const Partitions = [{ Partition: 0, Replicas: [follower, leader] }];
  await request(brokers, 'AlterPartitionAssignments', 0, {
    Topics: [{ Topic: topic, Partitions }],
    TimeoutMillis: boundMs,
  });
  cluster.signal('broker', follower, 'SIGSTOP');
  let longest = bytesOf(brokers, topic);
  try {
    // The follower still gets the first record, in response to the fetch that it has sent already.
    for (const value of ['first\n', 'second\n']) {
      await produce(admin.address, topic, value, { settings: ['acks=0'], timeoutMs: boundMs });
      await until('the leader to write', boundMs, () => bytesOf(brokers, topic) > longest);
      longest = bytesOf(brokers, topic);
    }
    await request(brokers, 'ElectLeaders', 2, { Topics: [{ Topic: topic, Partitions: [0] }], TimeoutMillis: boundMs });
    await until(
      'the election',
      boundMs,
      async () => (await partitionsOf(admin.address, topic))[0]?.leader === follower,
    );
  } finally {
    cluster.signal('broker', follower, 'SIGCONT');
  }
  await until('the former leader to truncate', boundMs, () => bytesOf(brokers, topic) < longest);
  await fill(brokers, topic, 10);
}

/** The scrubber has run all the time. This waits for a write of its checkpoint, which now covers the workload's logs. */
async function scrub({ cluster, leader }: Brokers) {
  const sinceMs = Date.now();
  const file = join(directoriesOf(cluster, leader)[0]!, 'log-scrubber-checkpoint');
  await until('the scrubber', boundMs, () => (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > sinceMs);
}

/** Lists each kind of call once, with its count. Calls of one kind differ only in numbers and ids. */
function summary(calls: readonly string[], data: string) {
  const kinds = Map.groupBy(calls, (call) => call.replace(/[0-9a-f]{32}|\b0x[0-9a-f]+|\d+/g, ''));
  return [...kinds.values()]
    .map((same) => `${same.length} x ${same[0]!.replaceAll(data, '').slice(0, 200)}`)
    .join('\n');
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    controllers: 1,
    brokers: 2,
    set: [...settings, 'group.initial.rebalance.delay.ms=0'],
  });
  const [leader, follower] = cluster.ids('broker') as [number, number];
  const traces = [];
  let admin;
  try {
    await prepare(cluster);
    admin = new RecordingKafkaClient(cluster.bootstrap.split(',')[0]!, '');
    for (const id of [leader, follower])
      traces.push(await traceMainThread(cluster.pid('broker', id), directoriesOf(cluster, id)));
    for (const id of cluster.ids('controller'))
      traces.push(await traceMainThread(cluster.pid('controller', id), [join(cluster.data, `controller-${id}`)]));
    for (const workload of [readsAndOffsets, transactions, retention, compaction, moveAndDelete, truncation, scrub]) {
      const began = performance.now();
      await workload({ cluster, leader, follower, admin });
      note(`${workload.name} took ${Math.round(performance.now() - began)} ms`);
    }
    const calls = (await Promise.all(traces.map((trace) => trace.stop()))).flat();
    expect(
      calls.length === 0,
      `main threads made ${calls.length} calls on log directories:\n${summary(calls, cluster.data)}`,
    );
  } finally {
    admin?.close();
    for (const trace of traces) trace.kill();
    await cluster.stop();
  }
}
