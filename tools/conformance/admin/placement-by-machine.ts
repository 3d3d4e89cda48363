import { deepStrictEqual, match } from 'node:assert';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { metadataOf } from '../harness/clients/kcat.ts';
import { milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { label, OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { stopNode } from '../harness/lost-quorum.ts';
import { expect, until } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

export const title =
  'no partition gets two replicas on one machine, also while a machine is down, and a balance repairs a manual assignment';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured', 'milena-zookeeper'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const BOUND_MS = 120_000;
/** The machine of each broker, by id. All brokers start on the first one. */
const MACHINES: Record<number, string> = { 1: 'm1', 2: 'm1', 3: 'm2', 4: 'm3' };

/** Broker 1 never stops. */
const addressOf = (cluster: Cluster) => cluster.listener('broker', 1, 'PLAINTEXT');

function tryCreateTopic(cluster: Cluster, name: string) {
  const args = ['topic', 'create', name, '--partitions', '12', '--replication-factor', '3', '-b', addressOf(cluster)];
  return runMilena(args, { anyExit: true, timeoutMs: BOUND_MS });
}

async function expectRejected(cluster: Cluster, name: string) {
  match((await tryCreateTopic(cluster, name)).stderr, /INVALID_REPLICATION_FACTOR.*must not share a machine/);
}

async function expectSpread(cluster: Cluster, name: string) {
  const partitions = await until(`topic ${name} in the metadata`, BOUND_MS, async () => {
    const [topic] = (await metadataOf(addressOf(cluster), name)).topics;
    return topic !== undefined && topic.partitions.length > 0 && topic.partitions;
  });
  for (const { partition, replicas } of partitions) {
    const machines = replicas.map(({ id }) => MACHINES[id]).sort();
    deepStrictEqual(machines, ['m1', 'm2', 'm3'], `${name}-${partition} is on the machines ${machines}`);
  }
}

async function expectCreated(cluster: Cluster, name: string) {
  const { code, stderr } = await tryCreateTopic(cluster, name);
  expect(code === 0, stderr);
  await expectSpread(cluster, name);
}

async function start(cluster: Cluster, id: number) {
  cluster.restart('broker', id);
  await cluster.isReady('broker', id, BOUND_MS);
}

async function moveToOwnMachine(cluster: Cluster, id: number) {
  await stopNode(cluster, 'broker', id);
  const config = cluster.configFile('broker', id);
  writeProperties(config, { ...readProperties(config), 'broker.machine.id': MACHINES[id]! });
  await start(cluster, id);
}

/** Waits until `milena broker list` shows exactly these brokers as live, each with its machine. */
function untilLive(cluster: Cluster, ids: number[]) {
  return until(`brokers ${ids} to be listed with their machines`, BOUND_MS, async () => {
    const brokers = await milenaJson('broker', 'list', '-b', addressOf(cluster));
    const live = brokers.filter(({ state }) => state === 'live').map(({ id, machine }) => [id, machine]);
    return `${live}` === `${ids.map((id) => [id, MACHINES[id]])}`;
  });
}

/** In ZooKeeper mode, a dead broker is fenced first, and loses its registration when its session expires. */
function untilUnregistered(cluster: Cluster, brokerId: number) {
  return until(`broker ${brokerId} to lose its registration`, BOUND_MS, async () => {
    const brokers = await milenaJson('broker', 'list', '-b', addressOf(cluster));
    return brokers.every(({ id }) => id !== brokerId);
  });
}

/** The reassignment waits for broker 4, which is down. Without the adding replica, the ISR would be on one machine. */
async function expectCancellationRejected(cluster: Cluster) {
  const operated = new OperatedCluster(cluster);
  await operated.createTopic('moving', [[1, 2, 4]], { 'min.insync.replicas': '2' });
  await operated.milena(['topic', 'reassign', 'moving', '0=3,4']);
  const args = ['topic', 'reassign', 'moving', '--cancel', '-b', addressOf(cluster)];
  const { stdout, stderr } = await runMilena(args, {
    anyExit: true,
    timeoutMs: BOUND_MS,
  });
  match(stdout + stderr, /without broker\(s\) 3, too few in-sync replicas would remain/);
  await operated.deleteTopics();
}

async function repairManualAssignment(cluster: Cluster) {
  const operated = new OperatedCluster(cluster);
  const untilReport = (codes: string) => operated.untilFindings(`[${codes}]`, (all) => `${all.map(label)}` === codes);
  await operated.createTopic('manual', [[1, 2, 3]]);
  await operated.produce('manual', 10);
  const finding = (await untilReport('REPLICAS_SHARE_MACHINE'))[0]!;
  const metrics = await fetchFrom(cluster.monitor('controller', cluster.ids('controller')[0]!), '/metrics');
  match(await metrics.text(), /^milena_controller_shared_machine_partitions(\{.*\})? 1$/m);
  await operated.follow(finding, /--execute/);
  await untilReport('');
  for (const name of ['manual', 'all-up', 'one-down']) await expectSpread(cluster, name);
  await operated.milena(['broker', 'decommission', '4'], 1);
  await operated.milena(['topic', 'set-replication-factor', 'manual', '4'], 1);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const set = ['broker.machine.id=m1', 'replica.placement.shared.machine.enable=false'];
  const cluster = await startCluster({ controllers: 1, brokers: 4, gateways: 1, set, readyWithinMs: BOUND_MS });
  try {
    await expectRejected(cluster, 'too-early');
    await Promise.all([3, 4].map((id) => moveToOwnMachine(cluster, id)));
    await untilLive(cluster, [1, 2, 3, 4]);
    await expectCreated(cluster, 'all-up');
    await cluster.kill9('broker', 4);
    await untilLive(cluster, [1, 2, 3]);
    if (!cluster.hasQuorum) {
      await untilUnregistered(cluster, 4);
      return await expectRejected(cluster, 'one-down');
    }
    await expectCreated(cluster, 'one-down');
    await expectCancellationRejected(cluster);
    await start(cluster, 4);
    await repairManualAssignment(cluster);
  } finally {
    await cluster.stop();
  }
}
