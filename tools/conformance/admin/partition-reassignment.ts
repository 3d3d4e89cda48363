import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { metadataOf, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  "Kafka's tools reassign partitions, elect leaders and change features under load, and no record is lost";
export const needs = ['kcat', 'python', 'kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const topic = 'moving';
const boundMs = 60_000;

/** The partitions of a topic as kcat sees them, by index: leader, replicas and ISR as ids. */
async function partitionsOf(cluster: Cluster, name: string) {
  const { topics } = await metadataOf(cluster.bootstrap, name);
  const partitions = topics[0]!.partitions.map(({ partition, leader, replicas, isrs }) => ({
    partition,
    leader,
    replicas: replicas.map(({ id }) => id),
    isr: isrs.map(({ id }) => id).sort(),
  }));
  return partitions.sort((left, right) => left.partition - right.partition);
}

/** The replicas of each partition. */
type Plan = Record<string, number[]>;
type BrokerIds = readonly [number, number, number, number];

/** kafka-reassign-partitions with a plan: lists of brokers by partition. */
async function reassign(cluster: Cluster, action: string, plan: Plan, ...args: string[]) {
  const partitions = Object.entries(plan).map(([partition, replicas]) => ({
    topic,
    partition: Number(partition),
    replicas,
  }));
  const file = join(cluster.data, 'plan.json');
  writeFileSync(file, JSON.stringify({ version: 1, partitions }));
  return await kafkaTool(
    'kafka-reassign-partitions',
    cluster.bootstrap,
    `--${action}`,
    '--reassignment-json-file',
    file,
    ...args,
  );
}

const listReassignments = (cluster: Cluster) => kafkaTool('kafka-reassign-partitions', cluster.bootstrap, '--list');

async function create(cluster: Cluster, name: string, replicas: readonly number[][], ...args: string[]) {
  const assignment = replicas.map((ids) => ids.join(':')).join(',');
  const { bootstrap } = cluster;
  await kafkaTool('kafka-topics', bootstrap, '--create', '--topic', name, '--replica-assignment', assignment, ...args);
}

/** Moves all replicas of one partition, removes and adds replicas of others, and waits for completion. */
async function moves(cluster: Cluster, [a, b, c, d]: BrokerIds) {
  const plan: Plan = { 0: [d, b, c], 1: [b, c], 2: [a, b, c, d] };
  const executed = await reassign(cluster, 'execute', plan);
  expect(executed.includes('Successfully started partition reassignments'), `execute printed:\n${executed}`);
  await until('the reassignments to complete', boundMs, async () =>
    (await listReassignments(cluster)).includes('No partition reassignments found'),
  );
  const verified = await reassign(cluster, 'verify', plan);
  for (const partition of Object.keys(plan)) {
    expect(verified.includes(`${topic}-${partition} is completed`), `verify printed:\n${verified}`);
  }
  for (const { partition, leader, replicas, isr } of await partitionsOf(cluster, topic)) {
    const wanted = plan[partition]!;
    expect(replicas.join() === wanted.join(), `replicas of partition ${partition} are ${replicas}, not ${wanted}`);
    expect(isr.join() === [...wanted].sort().join(), `ISR of partition ${partition} is ${isr}`);
    expect(wanted.includes(leader), `partition ${partition} is led by ${leader}`);
  }
}

/** A reassignment to an offline broker stays in progress and can be cancelled. */
async function cancels(cluster: Cluster, [a, b, c]: BrokerIds) {
  const before = await partitionsOf(cluster, topic);
  await cluster.kill9('broker', a);
  await until(`broker ${a} to be fenced`, boundMs, async () => {
    const { brokers } = await metadataOf(cluster.bootstrap);
    return brokers.every(({ id }) => id !== a);
  });
  // Kafka's tool treats a fenced broker as nonexistent.
  const placement = `1=${[a, b, c]}`;
  const begun = await milenaJson('topic', 'reassign', topic, placement, '--bootstrap-server', cluster.bootstrap);
  expect(begun[0]?.adding.join() === `${a}`, `milena topic reassign printed ${JSON.stringify(begun)}`);
  const listed = await listReassignments(cluster);
  expect(listed.includes(`${topic}-1: replicas: ${a},${b},${c}. adding: ${a}.`), `list printed:\n${listed}`);
  // Without --preserve-throttles the tool tries to clear the offline broker's throttles, and hangs.
  const cancelled = await reassign(cluster, 'cancel', { 1: [a, b, c] }, '--preserve-throttles');
  expect(cancelled.includes('Successfully cancelled partition reassignment'), `cancel printed:\n${cancelled}`);
  const [, after] = await partitionsOf(cluster, topic);
  expect(after!.replicas.join() === before[1]!.replicas.join(), `after the cancel replicas are ${after!.replicas}`);
  expect(
    (await listReassignments(cluster)).includes('No partition reassignments found'),
    'a reassignment is still in progress',
  );
  cluster.restart('broker', a);
  await cluster.inEveryIsr(topic, a, boundMs);
}

/** Checks preferred leader election, and a requested unclean election for a partition whose only ISR member is down. */
async function elections(cluster: Cluster, [a, , , d]: BrokerIds) {
  const elect = (...args: string[]) =>
    kafkaTool('kafka-leader-election', cluster.bootstrap, '--election-type', ...args);
  await create(cluster, 'fragile', [[d, a]], '--config', 'min.insync.replicas=1');
  await create(cluster, 'careful', [[a, d]], '--config', 'min.insync.replicas=2');
  await cluster.kill9('broker', a);
  await until('fragile without its second replica', boundMs, async () => {
    const { isr } = (await partitionsOf(cluster, 'fragile'))[0]!;
    return isr.join() === `${d}`;
  });
  const described = await kafkaTool('kafka-topics', cluster.bootstrap, '--describe', '--topic', 'careful');
  const eligible = cluster.hasQuorum ? `${a}` : '(N/A)?';
  expect(new RegExp(`Isr: ${d}\\s+Elr: ${eligible}\\s`).test(described), `describe printed:\n${described}`);
  await cluster.kill9('broker', d);
  cluster.restart('broker', a);
  await cluster.inEveryIsr(topic, a, boundMs);
  const lost = await until('fragile without its dead leader', boundMs, async () => {
    const found = (await partitionsOf(cluster, 'fragile'))[0]!;
    return found.leader !== d && found;
  });
  expect(lost.leader === -1, `fragile is led by ${lost.leader} although only broker ${d} has its records`);
  const forced = await elect('unclean', '--topic', 'fragile', '--partition', '0');
  expect(forced.includes('Successfully completed leader election (UNCLEAN)'), `unclean printed:\n${forced}`);
  const found = (await partitionsOf(cluster, 'fragile'))[0]!;
  expect(found.leader === a, `fragile is led by ${found.leader}`);
  cluster.restart('broker', d);
  for (const name of [topic, 'fragile', 'careful']) await cluster.inEveryIsr(name, d, boundMs);
  await cluster.inEveryIsr('careful', a, boundMs);
  const { leader: stand } = (await partitionsOf(cluster, topic))[0]!;
  expect(stand !== d, `broker ${d} leads partition 0 although it was away`);
  const preferred = await elect('preferred', '--all-topic-partitions');
  expect(preferred.includes('Successfully completed leader election (PREFERRED)'), `preferred printed:\n${preferred}`);
  for (const { partition, leader, replicas } of await partitionsOf(cluster, topic)) {
    expect(leader === replicas[0], `partition ${partition} of ${replicas} is led by ${leader}`);
  }
}

async function features(cluster: Cluster) {
  const tool = (...args: string[]) => kafkaTool('kafka-features', cluster.bootstrap, ...args);
  const feature = 'eligible.leader.replicas.version';
  const level = async () =>
    new RegExp(`Feature: ${feature}.*FinalizedVersionLevel: (\\d+)`).exec(await tool('describe'))?.[1];
  expect((await level()) === '1', `the finalized level of ${feature} is ${await level()}`);
  await tool('disable', '--feature', feature);
  expect((await level()) === '0', `after disabling, the finalized level of ${feature} is ${await level()}`);
  await tool('upgrade', '--feature', `${feature}=1`);
  expect((await level()) === '1', `after upgrading, the finalized level of ${feature} is ${await level()}`);
  const rejected = await tool('upgrade', '--feature', 'metadata.version=999').catch((error: Error) => error.message);
  expect(
    /Could not upgrade metadata.version|cannot|not.*support/i.test(rejected),
    `an unknown level printed:\n${rejected}`,
  );
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ brokers: 4 });
  let load;
  try {
    const [a, b, c, d] = cluster.ids('broker');
    expect(a !== undefined && b !== undefined && c !== undefined && d !== undefined, 'fewer than four brokers');
    const ids = [a, b, c, d] as const;
    await create(cluster, topic, [
      [a, b, c],
      [b, c, a],
      [c, a, b],
    ]);
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions: 3, rate: 300, directory: cluster.data });
    await moves(cluster, ids);
    note(`replicas moved: ${load.describe()}`);
    if (cluster.hasQuorum) {
      await cancels(cluster, ids);
      note(`a move cancelled: ${load.describe()}`);
    }
    await elections(cluster, ids);
    note(`leaders elected: ${load.describe()}`);
    if (cluster.hasQuorum) await features(cluster);
    const logDirs = await kafkaTool('kafka-log-dirs', cluster.bootstrap, '--describe', '--broker-list', `${d}`);
    expect(logDirs.includes(`"partition":"${topic}-0"`), `kafka-log-dirs printed:\n${logDirs}`);
    const listed = await milenaJson('topic', 'describe', topic, '--bootstrap-server', cluster.bootstrap);
    expect([listed].flat()[0]!.partitions.length === 3, 'milena does not describe three partitions');
    const acknowledgedRecords = await load.stop();
    note(verifyLoad(acknowledgedRecords, await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
