import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { watchCommitted, type CommittedOffsets } from '../harness/clients/committed-offsets.ts';
import { startMember, type MemberClient, type GroupMember } from '../harness/clients/group-member.ts';
import { kafkaTool, table } from '../harness/clients/kafka-tools.ts';
import { startLoad, type Load } from '../harness/clients/load.ts';
import { commitsInLog, coordinatorOf } from '../harness/clients/offsets-topic.ts';
import { expect, until, withDetails } from '../harness/process.ts';

export const title =
  'KIP-848 groups of Java and librdkafka, with a classic member, rebalance while members and coordinators are killed';
export const needs = ['kcat', 'python', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const partitions = 6;
const settleMs = 120_000;
const topic = 'shared';
const group = 'consumers';
const times = ['session.timeout.ms=10000', 'heartbeat.interval.ms=1000'];
const settings = times.flatMap((each) => [`group.consumer.${each}`, `group.consumer.min.${each}`]);

type Join = (client: MemberClient) => GroupMember;

/** The number of partitions of each member, according to kafka-consumer-groups. */
async function membersOf({ bootstrap }: Cluster) {
  const described = await kafkaTool('kafka-consumer-groups', bootstrap, '--describe', '--group', group, '--members');
  return table(described, '#PARTITIONS').map((row) => Number(row['#PARTITIONS']));
}

/** Waits until the group has `count` members and the partitions are evenly assigned. */
async function sharedBy(cluster: Cluster, count: number) {
  let counts: number[] = [];
  let problem = '';
  await until(`${count} members to share ${partitions} partitions`, settleMs, async () => {
    problem = '';
    counts = await membersOf(cluster).catch((error: Error) => ((problem = error.message), []));
    const sum = counts.reduce((total, each) => total + each, 0);
    return counts.length === count && sum === partitions && Math.max(...counts) - Math.min(...counts) <= 1;
  }).catch((error: Error) => {
    throw withDetails(error, `they have ${problem || counts}`);
  });
}

/** Waits until the committed offset of every partition has advanced. */
async function movesOn(watched: CommittedOffsets) {
  const before = await watched.fresh();
  const started = performance.now();
  await until('commits of every partition to move on', settleMs, () =>
    Array.from({ length: partitions }, (_, partition) => partition).every(
      (partition) => (watched.now().get(partition) ?? -1) > (before.get(partition) ?? -1),
    ),
  );
  return Math.round(performance.now() - started);
}

async function state({ bootstrap }: Cluster) {
  const listed = await kafkaTool('kafka-consumer-groups', bootstrap, '--list', '--type', '--state');
  return listed.split('\n').find((line) => line.startsWith(group)) ?? '';
}

/** Members of both clients join, leave and are killed; the group must rebalance each time. */
async function comeAndGo(cluster: Cluster, join: Join, watched: CommittedOffsets) {
  const first = join('librdkafka');
  const java = join('java');
  await sharedBy(cluster, 2);
  const third = join('librdkafka');
  await sharedBy(cluster, 3);
  await movesOn(watched);
  first.kill();
  await sharedBy(cluster, 2);
  await java.stop();
  await sharedBy(cluster, 1);
  join('java');
  await sharedBy(cluster, 2);
  expect(/Consumer +Stable/i.test(await state(cluster)), `kafka-consumer-groups lists ${await state(cluster)}`);
  return third;
}

async function killCoordinator(cluster: Cluster, watched: CommittedOffsets) {
  const broker = await coordinatorOf(cluster, group);
  await cluster.kill9('broker', broker);
  const tookMs = await movesOn(watched);
  cluster.restart('broker', broker);
  for (const each of [topic, '__consumer_offsets']) await cluster.inEveryIsr(each, broker, 60_000);
  return tookMs;
}

/** A classic member joins and the others leave: the group is downgraded to classic and continues to consume. */
async function upgradeAndBack(
  cluster: Cluster,
  { join, allMembers, watched }: { join: Join; allMembers: GroupMember[]; watched: CommittedOffsets },
) {
  const classic = join('kafkajs');
  await sharedBy(cluster, 3);
  await movesOn(watched);
  for (const member of allMembers) if (member !== classic && !member.isGone) await member.stop();
  await until('the classic member to have everything', settleMs, () => classic.assigned.length === partitions);
  await movesOn(watched);
  expect(/Classic +Stable/i.test(await state(cluster)), `kafka-consumer-groups lists ${await state(cluster)}`);
  join('librdkafka');
  await sharedBy(cluster, 2);
  expect(/Consumer +Stable/i.test(await state(cluster)), `kafka-consumer-groups lists ${await state(cluster)}`);
}

/**
 * Checks that a committed offset moved backwards only because a member committed it again, according to kafka-dump-log.
 * librdkafka retries a commit whose response was lost, even if it has committed a higher offset meanwhile.
 */
async function backwardsOnlyByCommits(cluster: Cluster, { backwards }: CommittedOffsets) {
  const commits = await commitsInLog(cluster, { group, topic });
  expect(commits.length > 0, 'kafka-dump-log finds no commits');
  for (const { partition, from, to } of backwards) {
    const offsets = commits.filter((each) => each.partition === partition).map(({ offset }) => offset);
    const wasCommittedAgain = offsets.includes(from) && offsets.lastIndexOf(to) > offsets.indexOf(from);
    expect(wasCommittedAgain, `partition ${partition} went from ${from} to ${to}; its log has ${offsets.slice(-200)}`);
  }
}

/** Checks that every acknowledged record has reached a member, and that Kafka's tool can read the group's log. */
async function drain(
  cluster: Cluster,
  { load, watched, allMembers }: { load: Load; watched: CommittedOffsets; allMembers: GroupMember[] },
) {
  const rows = (await load.stop()).filter(({ error }) => error === undefined);
  const delivered = () => new Set(allMembers.flatMap(({ records }) => records.map(({ value }) => value)));
  await until('every record to reach a member', settleMs, () => {
    const seen = delivered();
    return rows.every(({ value }) => seen.has(value));
  });
  await backwardsOnlyByCommits(cluster, watched);
  return `${rows.length} records acknowledged and delivered`;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000', ...settings] });
  const { bootstrap, data } = cluster;
  const allMembers: GroupMember[] = [];
  const join = (client: MemberClient) => {
    const member = startMember(client, { bootstrap, topic, group });
    allMembers.push(member);
    return member;
  };
  let load;
  let watched;
  try {
    await createTopic(bootstrap, topic, { partitions, replicas: 3 });
    load = await startLoad({ bootstrap, topic, partitions, rate: 60, directory: data });
    watched = watchCommitted({ bootstrap, topic, group });
    await comeAndGo(cluster, join, watched);
    note('members came, went and were killed: the others shared the partitions evenly each time');
    const tookMs = [await killCoordinator(cluster, watched), await killCoordinator(cluster, watched)];
    note(`every partition committed again ${tookMs.join(' and ')} ms after kill -9 of the coordinator`);
    await upgradeAndBack(cluster, { join, allMembers, watched });
    note('a classic member joined, stayed alone and was joined again');
    note(await drain(cluster, { load, watched, allMembers }));
  } catch (error) {
    const views = allMembers.map(
      ({ client, assigned, records, output }) => `${client} [${assigned}] ${records.length} records\n${output}`,
    );
    throw withDetails(error, views.join('\n---\n'));
  } finally {
    load?.kill();
    for (const member of allMembers) member.kill();
    await watched?.stop();
    await cluster.stop();
  }
}
