import type { BalancePlan, PlannedMove } from '@milena/proto/admin/balance';
import type { Broker } from '@milena/proto/admin/broker';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Json } from '../harness/clients/admin-messages.ts';
import { addBroker } from '../harness/clients/brokers.ts';
import { shared, startMember, type GroupMember } from '../harness/clients/group-member.ts';
import { metadataOf, produceLines, readAll, type KcatMetadata } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type LoadRow } from '../harness/clients/load.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';

export const title =
  'a cluster under load grows from 3 to 5 brokers, is balanced and loses two brokers, with the controller killed during each';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 900_000;

const topic = 'orders';
const partitions = 10;
/** A topic with one replica, whose records are lost if a move drops the old replica too early. */
const single = { topic: 'single', records: 2_000 };
/** With two racks and three replicas, the racks restrict every move and still allow even counts on five brokers. */
const rackOf = (id: number) => (id % 2 === 1 ? 'a' : 'b');
const boundMs = 240_000;
const limits = ['--max-moves', '2', '--throttle', '5000000'];

/** Runs a `milena` command against the gateway. */
function admin(cluster: Cluster, args: readonly string[], { anyExit = false } = {}) {
  const address = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  return runMilena([...args, '--admin-server', address], { timeoutMs: boundMs, anyExit });
}

const planOf = async (cluster: Cluster): Promise<Json<BalancePlan> & { moves: Json<PlannedMove>[] }> =>
  JSON.parse((await admin(cluster, ['cluster', 'balance', '-o', 'json'])).stdout);

/** Moves broker 2 to rack b, and creates the topics. */
async function prepare(cluster: Cluster) {
  const config = cluster.configFile('broker', 2);
  writeProperties(config, { ...readProperties(config), 'broker.rack': rackOf(2) });
  await cluster.terminate('broker', 2, boundMs);
  cluster.restart('broker', 2);
  await cluster.isReady('broker', 2, boundMs);
  const create = (name: string, replicationFactor: number, minIsr: string) =>
    gatewayCaller(cluster)('TopicService/CreateTopic', {
      topic: {
        name: `topics/${name}`,
        partitionCount: partitions,
        replicationFactor,
        configs: { 'min.insync.replicas': minIsr },
      },
    });
  await create(topic, 3, '2');
  await create(single.topic, 1, '1');
  const lines = Array.from({ length: single.records }, (_, index) => `key-${index}:${index}\n`).join('');
  await produceLines(cluster.bootstrap, single.topic, (stdin) => stdin.end(lines), { isKeyed: true });
}

/** Runs a command that follows a balance, and kills the active controller while some but not all moves have completed. */
async function withFailover(cluster: Cluster, args: readonly string[], reason: string) {
  const current = async () => (await gatewayCaller(cluster)('BalanceService/GetBalance', {})).balance;
  const command = admin(cluster, args);
  const begun = until(`a move of ${reason} to complete`, boundMs, async () => {
    const balance = await current();
    return (
      balance?.reason === reason && balance.state === 'STATE_RUNNING' && balance.completedMoveCount! > 0 && balance
    );
  });
  const before = await Promise.race([begun, command.then(() => undefined)]);
  expect(before !== undefined, `milena ${args.join(' ')} ended before the controller could be killed`);
  const { quorum } = await gatewayCaller(cluster)('QuorumService/GetQuorum', {});
  const active = quorum!.leaderId!;
  await cluster.kill9('controller', active);
  const atKill = await gatewayCaller(cluster)('BalanceService/GetBalance', {
    readConsistency: 'READ_CONSISTENCY_STALE',
  });
  expect(
    atKill.balance!.state === 'STATE_RUNNING',
    `the balance was ${atKill.balance!.state} when the controller died`,
  );
  cluster.restart('controller', active);
  const { stderr } = await command;
  expect(/^100% /m.test(stderr), `no progress line reached 100%:\n${stderr}`);
  return `controller ${active} killed after ${atKill.balance!.completedMoveCount} of ${atKill.balance!.moveCount} moves`;
}

/** Checks racks, counts and ISRs as a Kafka client sees them, and that the next plan is empty. Returns the totals. */
async function checkPlacement(cluster: Cluster, ids: number[]) {
  const { topics } = await metadataOf(cluster.listener('broker', 3, 'PLAINTEXT'));
  const lists = (some: KcatMetadata['topics']) =>
    some.flatMap((each) => each.partitions.map(({ replicas }) => replicas.map(({ id }) => id)));
  const counts = (some: KcatMetadata['topics']) =>
    ids.map((id) => lists(some).filter((replicas) => replicas.includes(id)).length);
  expect(
    topics.some((each) => each.topic === '__consumer_offsets'),
    'the internal topic is not part of the check',
  );
  for (const replicas of lists(topics)) {
    expect(
      replicas.every((id) => ids.includes(id)),
      `a partition has the replicas ${replicas}`,
    );
    expect(new Set(replicas.map(rackOf)).size === Math.min(2, replicas.length), `replicas ${replicas} are in one rack`);
  }
  for (const some of [topics, ...topics.map((each) => [each])]) {
    const found = counts(some);
    expect(
      Math.max(...found) - Math.min(...found) <= 1,
      `replica counts of ${some.map((each) => each.topic)}: ${found}`,
    );
  }
  const { moves } = await planOf(cluster);
  expect(moves.length === 0, `the second plan has moves: ${JSON.stringify(moves)}`);
  return `replicas on brokers ${ids}: ${counts(topics)}`;
}

async function growAndBalance(cluster: Cluster) {
  for (const id of [4, 5]) await addBroker(cluster, { id, model: 1, set: { 'broker.rack': rackOf(id) } });
  for (const id of [4, 5]) await cluster.isReady('broker', id, boundMs);
  const { name } = await planOf(cluster);
  const execute = ['cluster', 'balance', '--execute', '--plan', name, ...limits];
  const failover = await withFailover(cluster, execute, 'REASON_REQUESTED');
  const again = await admin(cluster, execute, { anyExit: true });
  expect(again.code === 1 && again.stderr.includes('INVALID_REPLICA_ASSIGNMENT'), `a stale plan: ${again.stderr}`);
  return `${failover}; ${await checkPlacement(cluster, [1, 2, 3, 4, 5])}`;
}

/** Removes two of the original brokers, so that the clients also lose two of their bootstrap servers. */
async function decommission(cluster: Cluster) {
  const failover = await withFailover(
    cluster,
    ['broker', 'decommission', '1', '2', '--wait', ...limits],
    'REASON_DECOMMISSION',
  );
  for (const id of [1, 2]) await cluster.kill9('broker', id);
  const third = await admin(cluster, ['broker', 'decommission', '3'], { anyExit: true });
  expect(third.code === 1 && third.stderr.includes('INVALID_REPLICATION_FACTOR'), `a third broker: ${third.stderr}`);
  return `${failover}; ${await checkPlacement(cluster, [3, 4, 5])}`;
}

/** Maintenance mode cannot free the leader of a partition with one replica, until the topic has a second one. */
async function maintain(cluster: Cluster) {
  const { stdout } = await admin(cluster, ['broker', 'decommission', '4', '--undo']);
  expect(stdout.includes('no decommission to undo'), `--undo for a broker that stays: ${stdout}`);
  const maintenance = ['broker', 'maintenance', '4', '--wait', '-o', 'json'];
  const blocked = await admin(cluster, maintenance, { anyExit: true });
  expect(
    blocked.code === 1 && blocked.stderr.includes('still leads'),
    `maintenance with one replica: ${blocked.stderr}`,
  );
  await admin(cluster, ['broker', 'maintenance', '4', '--off']);
  await admin(cluster, ['topic', 'set-replication-factor', single.topic, '2', '--wait']);
  const [broker]: [Json<Broker>] = JSON.parse((await admin(cluster, maintenance)).stdout);
  expect(broker.leaderCount === 0 && broker.mode === 'MODE_MAINTENANCE', `broker 4 is ${JSON.stringify(broker)}`);
}

async function checkRecords(cluster: Cluster, rows: readonly LoadRow[], members: readonly GroupMember[]) {
  const bootstrap = cluster.listener('broker', 3, 'PLAINTEXT');
  const failed = rows.filter(({ error }) => error !== undefined);
  expect(failed.length === 0, `${failed.length} records failed, the first with ${failed[0]?.error}`);
  const summary = verifyLoad(rows, await readAll(bootstrap, topic));
  const distinct = () => new Set(members.flatMap(({ records }) => records.map(({ value }) => value))).size;
  await until(`the group to consume ${rows.length} records`, boundMs, () => distinct() === rows.length);
  const { length } = await readAll(bootstrap, single.topic);
  expect(length === single.records, `${single.topic} has ${length} of ${single.records} records`);
  return `${summary}, ${distinct()} consumed by the group`;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['broker.rack=a', 'offsets.topic.num.partitions=20', 'offsets.topic.replication.factor=3'];
  const cluster = await startCluster({ gateways: 1, set, readyWithinMs: boundMs });
  const clients: { kill: () => unknown }[] = [];
  try {
    await prepare(cluster);
    const { bootstrap } = cluster;
    const load = await startLoad({ bootstrap, topic, partitions, rate: 200, directory: cluster.data });
    const members = [1, 2].map(() => startMember('kcat', { bootstrap, topic, group: 'billing' }));
    clients.push(load, ...members);
    await shared(members, partitions, boundMs);
    note(`balance: ${await growAndBalance(cluster)}`);
    note(`decommission: ${await decommission(cluster)}`);
    await maintain(cluster);
    note(await checkRecords(cluster, await load.stop(), members));
  } finally {
    for (const client of clients) client.kill();
    await cluster.stop();
  }
}
