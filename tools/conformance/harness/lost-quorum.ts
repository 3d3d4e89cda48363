// A cluster whose only surviving controller has missed metadata changes, and the steps of the manual's quorum recovery.
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import type { StartCluster } from './case-context.ts';
import { produceLines, readAll } from './clients/kcat.ts';
import { milenaJson, runMilena, type Cluster, type ClusterOptions } from './cluster.ts';
import { expect, run, until } from './process.ts';
import { readProperties } from './properties.ts';
import { fetchFrom } from './secured/client-security.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const RECORDS = 100;
/** More than the restarts of the brokers cause, so that only a recovery can raise the leader epoch above it. */
const LEADER_CHANGES = 5;
const BOUND_MS = 90_000;

/** The log directory of a node that holds its metadata log. */
export function logDirOf(cluster: Cluster, role: ProcessRole, id: number) {
  const properties = readProperties(cluster.configFile(role, id));
  return properties['metadata.log.dir'] ?? properties['log.dirs']!;
}

/** Stops a node cleanly. */
export async function stopNode(cluster: Cluster, role: ProcessRole, id: number) {
  if (cluster.isAlive(role, id)) cluster.signal(role, id, 'SIGTERM');
  await cluster.exited(role, id, BOUND_MS);
}

/** Writes one batch from a new idempotent producer. A reissued producer id makes it a duplicate of an earlier one. */
export function produceBatch(cluster: Cluster, topic: string) {
  const lines = Array.from({ length: RECORDS }, (_, index) => `${index}\n`).join('');
  return produceLines(cluster.bootstrap, topic, (stdin) => stdin.end(lines), { timeoutMs: BOUND_MS });
}

/** The number of batches of `produceBatch` that a topic holds. */
export async function batchesIn(cluster: Cluster, topic: string) {
  return (await readAll(cluster.bootstrap, topic, { timeoutMs: BOUND_MS })).length / RECORDS;
}

const topicCommand = <const Args extends readonly string[]>(cluster: Cluster, ...args: Args) =>
  milenaJson('topic', ...args, '-b', cluster.bootstrap);

/** Partition 0 of a topic, as `milena topic describe` shows it. */
export async function partitionOf(cluster: Cluster, topic: string) {
  return (await topicCommand(cluster, 'describe', topic))[0]!.partitions[0]!;
}

/** Makes the second replica of `orders` its leader, and returns the new state of the partition. */
async function changeLeader(cluster: Cluster, { replicas }: { replicas: readonly number[] }) {
  await topicCommand(cluster, 'reassign', 'orders', `0=${replicas.toReversed()}`);
  return until('a new leader of orders', BOUND_MS, async () => {
    await topicCommand(cluster, 'elect-leader');
    const partition = await partitionOf(cluster, 'orders');
    return partition.leader === replicas[1] && partition;
  });
}

/**
 * Starts a cluster and stops one controller, the survivor. Then the first producer ids are issued, `orders` gets new
 * leaders, and `moved` is reassigned from one broker to the other. Then the other two controllers are killed.
 */
export async function loseQuorum(startCluster: StartCluster, options: ClusterOptions = {}) {
  const cluster = await startCluster({ controllers: 3, brokers: 2, readyWithinMs: BOUND_MS, ...options });
  try {
    const survivor = cluster.ids('controller')[0]!;
    const lost = cluster.ids('controller').slice(1);
    await topicCommand(cluster, 'create', 'orders', '--partitions=1', '--replication-factor=2');
    await topicCommand(cluster, 'create', 'moved', '--partitions=1', '--replication-factor=1');
    await stopNode(cluster, 'controller', survivor);
    await produceBatch(cluster, 'orders');
    await produceBatch(cluster, 'moved');
    const from = (await partitionOf(cluster, 'moved')).leader;
    const to = cluster.ids('broker').find((id) => id !== from)!;
    await topicCommand(cluster, 'reassign', 'moved', `0=${to}`, '--wait');
    let orders = await partitionOf(cluster, 'orders');
    while (orders.leaderEpoch < LEADER_CHANGES) orders = await changeLeader(cluster, orders);
    const { leaderEpoch } = orders;
    for (const id of lost) await cluster.kill9('controller', id);
    const identity = readProperties(join(logDirOf(cluster, 'controller', survivor), 'meta.properties'));
    return { cluster, clusterId: identity['cluster.id']!, survivor, lost, from, to, leaderEpoch };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

export type LostQuorum = Awaited<ReturnType<typeof loseQuorum>>;

/** Copies the metadata logs of the nodes with these roles as the manual does, and returns the directories. */
export async function collectLogs(cluster: Cluster, roles: readonly ProcessRole[]) {
  const logs = temporaryDirectory('logs', cluster.data);
  const copies = [];
  for (const { role, id } of cluster.ready.processes.filter((each) => roles.includes(each.role))) {
    const copy = join(logs, `node-${id}`);
    mkdirSync(copy);
    const script = 'tar -C "$0" --exclude=reserve -cSf - meta.properties __cluster_metadata-0 | tar -C "$1" -xf -';
    await run('bash', ['-o', 'pipefail', '-c', script, logDirOf(cluster, role, id), copy]);
    copies.push(copy);
  }
  return copies;
}

/** What `milena quorum recover` prints. */
export interface RecoveryPlan {
  done: boolean;
  clusterId: string;
  sourceNodeId: number;
  newEpoch: number;
  logs: { nodeId: number; status: string; lastEpoch: number; logEndOffset: number }[];
}

/** Runs `milena quorum recover` on a controller, and resolves whatever its exit code. */
export function recover(cluster: Cluster, id: number, ...args: string[]) {
  const command = ['quorum', 'recover', '--config', cluster.configFile('controller', id), '-o', 'json', ...args];
  return runMilena(command, { anyExit: true });
}

/** Recovers the quorum on a stopped controller, starts it, and returns what the command printed. */
export async function recoverAndStart(
  { cluster, clusterId }: Pick<LostQuorum, 'cluster' | 'clusterId'>,
  id: number,
  ...args: string[]
) {
  const { code, stdout, stderr } = await recover(cluster, id, ...args, '--yes-i-accept-data-loss', clusterId);
  expect(code === 0, `quorum recover failed: ${stderr}`);
  cluster.restart('controller', id);
  await cluster.isReady('controller', id, BOUND_MS);
  const plan: RecoveryPlan = JSON.parse(stdout);
  return plan;
}

/** Moves the metadata log of a stopped node out of the way, as the manual does. */
export function setLogAside(cluster: Cluster, role: ProcessRole, id: number) {
  const logDir = logDirOf(cluster, role, id);
  mkdirSync(join(logDir, 'abandoned'));
  renameSync(join(logDir, '__cluster_metadata-0'), join(logDir, 'abandoned', '__cluster_metadata-0'));
}

/** The content of the first segment of a node's metadata log. */
export function firstSegmentOf(cluster: Cluster, role: ProcessRole, id: number) {
  return readFileSync(join(logDirOf(cluster, role, id), '__cluster_metadata-0', `${'0'.repeat(20)}.log`));
}

/** Restarts the brokers, which makes them request new blocks of producer ids. */
export async function restartBrokers(cluster: Cluster) {
  for (const id of cluster.ids('broker')) {
    await stopNode(cluster, 'broker', id);
    cluster.restart('broker', id);
  }
  for (const id of cluster.ids('broker')) await cluster.isReady('broker', id, BOUND_MS);
}

/** Waits until every broker has applied a change by the current quorum or has exited. Returns those that have exited. */
export async function exitedBrokers(cluster: Cluster, controller: number) {
  const epochOf = async (role: ProcessRole, id: number) => {
    const page = await fetchFrom(cluster.monitor(role, id), '/metrics').then((response) => response.text());
    return /^kafka_server_raftmetrics_log_end_epoch\S* (\d+)/m.exec(page)?.[1];
  };
  const epoch = await epochOf('controller', controller);
  for (const id of cluster.ids('broker')) {
    await until(`broker ${id} to follow the recovered quorum`, BOUND_MS, async () => {
      return !cluster.isAlive('broker', id) || (await epochOf('broker', id).catch(() => undefined)) === epoch;
    });
  }
  return cluster.ids('broker').filter((id) => !cluster.isAlive('broker', id));
}

/**
 * Checks that the leader epoch of `orders` is above the last one before the recovery, and that a new producer's records
 * are stored after the `batches` that it had. Returns what is wrong.
 */
export async function problemsOfOrders(
  { cluster, leaderEpoch }: Pick<LostQuorum, 'cluster' | 'leaderEpoch'>,
  batches: number,
) {
  const problems = [];
  const now = (await partitionOf(cluster, 'orders')).leaderEpoch;
  if (now <= leaderEpoch) problems.push(`the leader epoch went from ${leaderEpoch} to ${now}`);
  await produceBatch(cluster, 'orders');
  const stored = await batchesIn(cluster, 'orders');
  if (stored !== batches + 1) problems.push(`orders holds ${stored} of ${batches + 1} acknowledged batches`);
  return problems;
}
