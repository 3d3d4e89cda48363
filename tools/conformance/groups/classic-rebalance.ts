import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { watchCommitted } from '../harness/clients/committed-offsets.ts';
import {
  shared,
  startMember,
  type MemberClient,
  type GroupMember,
  type MemberRecord,
} from '../harness/clients/group-member.ts';
import { kafkaTool, table, type KafkaToolName } from '../harness/clients/kafka-tools.ts';
import { metadataOf } from '../harness/clients/kcat.ts';
import { startLoad } from '../harness/clients/load.ts';
import { commitsInLog, coordinatorOf } from '../harness/clients/offsets-topic.ts';
import { expect, run as runCommand, spread, until, withDetails } from '../harness/process.ts';

export const title =
  'classic groups of kafkajs, @platformatic/kafka and kcat rebalance and resume after kills and restarts';
export const needs = ['kcat', 'python', 'kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 540_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];
export const gateClusterKinds = ['quorum', 'milena-zookeeper'];
export const isQuiet = true;

const partitions = 6;
const clients: MemberClient[] = ['kafkajs', 'platformatic', 'kcat'];
const settleMs = 120_000;

/** One client's group with its topic, load, members and watcher. */
async function startGroup(cluster: Cluster, client: MemberClient) {
  const { bootstrap, data } = cluster;
  const topic = `topic-${client}`;
  const group = `group-${client}`;
  await createTopic(bootstrap, topic, { partitions, replicas: 3 });
  const load = await startLoad({ bootstrap, topic, partitions, producer: client, rate: 60, directory: data });
  const watched = watchCommitted({ bootstrap, topic, group });
  const allMembers: GroupMember[] = [];
  const join = () => {
    const member = startMember(client, { bootstrap, topic, group });
    allMembers.push(member);
    return member;
  };
  const members: GroupMember[] = [];
  return { client, topic, group, load, watched, allMembers, join, members };
}

type Group = Awaited<ReturnType<typeof startGroup>>;

/** The end offset of each partition, by group. */
type Ends = ReadonlyMap<Group, ReadonlyMap<number, number>>;

/** Waits until the committed offset of every partition has advanced. */
async function movesOn({ client, load, watched, members }: Group, timeoutMs: number) {
  const before = await watched.fresh();
  const started = performance.now();
  const behind = () =>
    Array.from({ length: partitions }, (_, partition) => partition).filter(
      (partition) => (watched.now().get(partition) ?? -1) <= (before.get(partition) ?? -1),
    );
  await until(`${client}: commits of every partition to move on`, timeoutMs, () => behind().length === 0).catch(
    (error) => {
      const views = members.map(
        ({ assigned, records, ended, output }) => `[${assigned}], ${records.length} records ${ended ?? ''}\n${output}`,
      );
      const commits = `not those of ${behind()}, committed is ${JSON.stringify([...watched.now()])}, ${watched.describe()}`;
      throw withDetails(error, `${commits}\nthe load ${load.describe()}; members have ${views.join('\n---\n')}`);
    },
  );
  return performance.now() - started;
}

/** Checks rebalances: two members split the partitions, one leaves and the other gets all, then a new member joins. */
async function shareAndRebalance(each: Group) {
  each.members = [each.join(), each.join()];
  await shared(each.members, partitions, settleMs);
  await movesOn(each, settleMs);
  await each.members[0]!.stop();
  each.members = [each.members[1]!];
  await shared(each.members, partitions, settleMs);
  each.members.push(each.join());
  await shared(each.members, partitions, settleMs);
  await movesOn(each, settleMs);
}

/** Kills the coordinator of every group, one broker after the other. */
async function killCoordinators(cluster: Cluster, groups: readonly Group[], note: Note) {
  const took = new Map<Group, number[]>(groups.map((each) => [each, []]));
  const orphaned = new Set<Group>();
  for (const each of groups) {
    if (orphaned.has(each)) continue;
    const broker = await coordinatorOf(cluster, each.group);
    for (const other of groups) if ((await coordinatorOf(cluster, other.group)) === broker) orphaned.add(other);
    await cluster.kill9('broker', broker);
    await Promise.all(groups.map(async (other) => took.get(other)!.push(await movesOn(other, settleMs))));
    const successor = await coordinatorOf(cluster, each.group);
    expect(successor !== broker, `${each.client}: broker ${broker} is dead and still shown as the coordinator`);
    cluster.restart('broker', broker);
    for (const { topic } of groups) await cluster.inEveryIsr(topic, broker, 30_000);
    await cluster.inEveryIsr('__consumer_offsets', broker, 30_000);
  }
  for (const { members } of groups) await shared(members, partitions, settleMs);
  for (const [{ client }, each] of took)
    note(`${client}: every partition committed again after kill -9 of a coordinator: ${spread(each)}`);
}

/** After all members leave and every process restarts, new members resume exactly at the committed offsets. */
async function restartAndResume(cluster: Cluster, groups: readonly Group[], note: Note) {
  await Promise.all(groups.flatMap(({ members }) => members.map((member) => member.stop())));
  const left = new Map<Group, Map<number, number>>();
  for (const each of groups) left.set(each, await each.watched.fresh());
  const started = performance.now();
  await cluster.restartAll('SIGTERM');
  note(`all processes stopped and back after ${Math.round(performance.now() - started)} ms`);
  for (const each of groups) each.members = [each.join(), each.join()];
  for (const each of groups) {
    await shared(each.members, partitions, settleMs);
    await movesOn(each, settleMs);
    const first = new Map<number, number>();
    for (const { partition, offset } of each.members.flatMap(({ records }) => records))
      first.set(partition, Math.min(offset, first.get(partition) ?? Infinity));
    for (const [partition, offset] of left.get(each)!)
      expect(
        first.get(partition) === offset,
        `${each.client}: partition ${partition} resumed at ${first.get(partition)}, committed was ${offset}`,
      );
  }
}

/** End offset of each partition, queried with kcat. */
async function endOffsets(bootstrap: string, topic: string) {
  const queries = Array.from({ length: partitions }, (_, partition) => ['-t', `${topic}:${partition}:-1`]).flat();
  const { stdout } = await runCommand('kcat', ['-b', bootstrap, '-Q', ...queries]);
  return new Map([...stdout.matchAll(/\[(\d+)\] offset (\d+)/g)].map(([, partition, end]) => [+partition!, +end!]));
}

/**
 * kcat 1.7.1 discards a record polled after SIGTERM although librdkafka counts it as consumed (kcat.c, consume_cb). So
 * the record after the last one of a member that left may never be printed.
 */
function droppedInLeaving({ client, allMembers }: Group, { partition, offset }: MemberRecord) {
  if (client !== 'kcat') return false;
  const last = ({ records }: GroupMember) => records.findLast((row) => row.partition === partition)?.offset;
  return allMembers.some((member) => member.hasLeft && last(member) === offset - 1);
}

/** For a failure message: which members received the records around a record that no member received. */
function around({ allMembers }: Group, { partition, offset, value }: MemberRecord) {
  const near = (row: MemberRecord) => row.partition === partition && Math.abs(row.offset - offset) <= 3;
  const given = allMembers.map(({ records, assigned }, index) => {
    const rows = records.filter(near).map((row) => `${row.offset} as its ${records.indexOf(row)}th`);
    return `member ${index} of [${assigned}], ${records.length} records: ${rows.join(', ') || 'none of these'}`;
  });
  return [`${value}, partition ${partition}, offset ${offset}`, ...given].join('\n');
}

/**
 * Checks that a committed offset moved backwards only because a member committed it again. @platformatic/kafka retries
 * a failed commit after rejoining, even if another member has advanced the offset meanwhile.
 */
async function backwardsOnlyByCommits(cluster: Cluster, { client, group, topic, watched }: Group) {
  const { backwards } = watched;
  if (backwards.length === 0) return;
  const output = `committed offsets of ${group} went backwards: ${JSON.stringify(backwards)}`;
  expect(client === 'platformatic', output);
  const commits = await commitsInLog(cluster, { group, topic });
  for (const { partition, from, to } of backwards) {
    const offsets = commits.filter((each) => each.partition === partition).map(({ offset }) => offset);
    const wasCommittedAgain = offsets.includes(from) && offsets.lastIndexOf(to) > offsets.indexOf(from);
    expect(wasCommittedAgain, `${output}; the log of partition ${partition} has ${offsets.slice(-200)}`);
  }
}

/** The load ends, the group commits everything, and every acknowledged record has reached a member. */
async function drain(cluster: Cluster, each: Group, note: Note) {
  const rows = (await each.load.stop()).filter((row) => row.error === undefined);
  const ends = await endOffsets(cluster.bootstrap, each.topic);
  await until(`${each.client}: everything to be committed`, settleMs, () =>
    [...ends].every(([partition, end]) => each.watched.now().get(partition) === end),
  );
  const delivered = each.allMembers.flatMap(({ records }) => records.map(({ value }) => value));
  const distinct = new Set(delivered);
  const missing = rows.filter((row) => !distinct.has(row.value) && !droppedInLeaving(each, row));
  if (missing.length > 0)
    throw new Error(`${each.client}: ${missing.length} never delivered, as ${around(each, missing[0]!)}`);
  await backwardsOnlyByCommits(cluster, each);
  note(`${each.client}: ${rows.length} acknowledged, ${delivered.length} delivered, ${distinct.size} different`);
  return ends;
}

/** Checks the output of kafka-consumer-groups for all groups. */
async function toolsOfGroups({ bootstrap }: Cluster, groups: readonly Group[], ends: Ends) {
  const all = groups.flatMap(({ group }) => ['--group', group]);
  const tool = (...args: string[]) => kafkaTool('kafka-consumer-groups', bootstrap, '--describe', ...all, ...args);
  const offsets = table(await tool(), 'CURRENT-OFFSET');
  const states = await tool('--state');
  for (const each of groups) {
    const { group, topic, members } = each;
    const rows = offsets.filter((row) => row.GROUP === group);
    expect(rows.length === partitions, `kafka-consumer-groups shows ${rows.length} partitions of ${group}`);
    for (const row of rows) {
      const end = `${ends.get(each)!.get(Number(row.PARTITION))}`;
      expect(
        row.TOPIC === topic && row['CURRENT-OFFSET'] === end && row['LOG-END-OFFSET'] === end && row.LAG === '0',
        `kafka-consumer-groups of ${group}: ${JSON.stringify(row)}, the end is ${end}`,
      );
    }
    const consumers = new Set(rows.map((row) => row['CONSUMER-ID']));
    expect(consumers.size === members.length, `kafka-consumer-groups shows ${[...consumers]} in ${group}`);
    const state = states.split('\n').find((text) => text.includes(group)) ?? '';
    expect(/Stable +2\b/.test(state), `kafka-consumer-groups --state of ${group}:\n${states}`);
  }
}

async function toolsOfTopicsAndConfigs(cluster: Cluster, topic: string) {
  const tool = (name: KafkaToolName, ...args: string[]) => kafkaTool(name, cluster.bootstrap, ...args);
  const described = await tool('kafka-topics', '--describe', '--topic', topic);
  const { topics } = await metadataOf(cluster.bootstrap, topic);
  for (const { partition, leader, replicas, isrs } of topics[0]!.partitions) {
    const line = described.split('\n').find((each) => new RegExp(`Partition: ${partition}\\s`).test(each)) ?? '';
    const shown = (name: string) => new RegExp(`${name}: ([\\d,]+)`).exec(line)?.[1];
    const sorted = (ids: (string | number)[]) => [...ids].sort((left, right) => Number(left) - Number(right)).join();
    expect(
      shown('Leader') === `${leader}` &&
        shown('Replicas') === replicas.map(({ id }) => id).join() &&
        sorted((shown('Isr') ?? '').split(',')) === sorted(isrs.map(({ id }) => id)),
      `kafka-topics says «${line}», kcat says leader ${leader}, replicas ${JSON.stringify(replicas)}`,
    );
  }
  const entity = ['--entity-type', 'topics', '--entity-name', topic];
  const before = await tool('kafka-configs', '--describe', '--all', ...entity);
  expect(/retention\.ms=604800000/.test(before), `kafka-configs --describe --all:\n${before}`);
  await tool('kafka-configs', '--alter', '--add-config', 'retention.ms=86400000,max.message.bytes=2000000', ...entity);
  const after = await tool('kafka-configs', '--describe', ...entity);
  expect(
    /retention\.ms=86400000/.test(after) && /max\.message\.bytes=2000000/.test(after),
    `kafka-configs after --add-config:\n${after}`,
  );
  await tool('kafka-configs', '--alter', '--delete-config', 'retention.ms', ...entity);
  const deleted = await tool('kafka-configs', '--describe', ...entity);
  expect(
    !/retention\.ms=/.test(deleted) && /max\.message\.bytes=2000000/.test(deleted),
    `kafka-configs after --delete-config:\n${deleted}`,
  );
  const broker = await tool('kafka-configs', '--describe', '--all', '--entity-type', 'brokers', '--entity-name', '1');
  expect(/num\.partitions=/.test(broker), `kafka-configs of broker 1:\n${broker.slice(0, 1000)}`);
  const rejected = await tool('kafka-configs', '--alter', '--add-config', 'retention.ms=soon', ...entity).catch(
    (error: Error) => error.message,
  );
  expect(/InvalidConfigurationException|retention\.ms/.test(rejected), `an invalid value returned: ${rejected}`);
}

async function tools(cluster: Cluster, groups: readonly Group[], ends: Ends, note: Note) {
  const listed = await kafkaTool('kafka-consumer-groups', cluster.bootstrap, '--list');
  for (const { group } of groups) expect(listed.split('\n').includes(group), `${group} is not listed:\n${listed}`);
  await toolsOfGroups(cluster, groups, ends);
  await toolsOfTopicsAndConfigs(cluster, groups[0]!.topic);
  await Promise.all(groups[0]!.members.map((member) => member.stop()));
  await kafkaTool('kafka-consumer-groups', cluster.bootstrap, '--delete', '--group', groups[0]!.group);
  const left = await kafkaTool('kafka-consumer-groups', cluster.bootstrap, '--list');
  expect(!left.split('\n').includes(groups[0]!.group), `a deleted group is still listed:\n${left}`);
  note('kafka-consumer-groups, kafka-topics and kafka-configs agree');
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ set: ['broker.session.timeout.ms=3000'] });
  const groups: Group[] = [];
  try {
    for (const client of clients) groups.push(await startGroup(cluster, client));
    await Promise.all(groups.map(shareAndRebalance));
    note('two members shared, one left, another joined');
    await killCoordinators(cluster, groups, note);
    await restartAndResume(cluster, groups, note);
    const ends = new Map<Group, Map<number, number>>();
    for (const each of groups) ends.set(each, await drain(cluster, each, note));
    await tools(cluster, groups, ends, note);
  } finally {
    for (const { load, watched, allMembers } of groups) {
      load.kill();
      for (const member of allMembers) member.kill();
      await watched.stop();
    }
    await cluster.stop();
  }
}
