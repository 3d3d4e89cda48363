import { deepStrictEqual, match } from 'node:assert';
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import type { StartCluster, Note, CaseContext } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { milena, type Cluster, type ClusterOptions } from '../harness/cluster.ts';
import {
  batchesIn,
  collectLogs,
  exitedBrokers,
  firstSegmentOf,
  logDirOf,
  loseQuorum,
  partitionOf,
  problemsOfOrders,
  produceBatch,
  recover,
  recoverAndStart,
  setLogAside,
  stopNode,
  type LostQuorum,
  type RecoveryPlan,
} from '../harness/lost-quorum.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';

export const title =
  'nodes with newer metadata than a recovered quorum keep it and are reported, and both ways out of the manual work';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 420_000;

const BOUND_MS = 90_000;
const LOGGED = 'this node has newer metadata than the recovered quorum';

/** Waits until the health report has the finding, about exactly these resources. */
function untilReported(cluster: Cluster, resources: string[]) {
  const gateway = cluster.ids('gateway')[0]!;
  const address = cluster.listener('gateway', gateway, 'GRPC');
  const command = [milena, 'cluster', 'health', '--admin-server', address, '-o', 'json'];
  return until(`the health report to name [${resources}]`, BOUND_MS, async () => {
    const { stdout } = await runCommand(process.execPath, command, { anyExit: true });
    if (stdout === '') return false;
    const { findings }: CliOutputs['cluster health'] = JSON.parse(stdout);
    return findings.some((each) => each.code === 'METADATA_AHEAD_OF_QUORUM' && `${each.resources}` === `${resources}`);
  });
}

async function restartWithoutLog(cluster: Cluster, role: ProcessRole, id: number) {
  await cluster.kill9(role, id);
  setLogAside(cluster, role, id);
  cluster.restart(role, id);
}

/** The other nodes keep their logs, and a second recovery from a broker's log brings everything back. */
async function recoverAgain(scenario: LostQuorum, log: string[]) {
  const { cluster, clusterId, survivor, from, to } = scenario;
  const gateway = cluster.ids('gateway')[0]!;
  const segments = () => cluster.ids('broker').map((id) => firstSegmentOf(cluster, 'broker', id));
  const before = segments();
  await recoverAndStart(scenario, survivor, '--lost-brokers', '1,2');
  await untilReported(cluster, []);
  await restartWithoutLog(cluster, 'gateway', gateway);
  await untilReported(cluster, ['nodes/1', 'nodes/2']);
  await produceBatch(cluster, 'moved');

  await cluster.kill9('broker', from);
  const logged = log.join('').split(LOGGED).length;
  cluster.restart('broker', from);
  await until('the restarted broker to log the problem', BOUND_MS, () => log.join('').split(LOGGED).length > logged);
  deepStrictEqual(segments(), before);

  await stopNode(cluster, 'controller', survivor);
  const copies = await collectLogs(cluster, ['broker']);
  const undecided = await recover(cluster, survivor, '--from', ...copies, '--yes-i-accept-data-loss', clusterId);
  deepStrictEqual(undecided.code, 1);
  match(undecided.stderr, /--use-node/);
  const { logs }: RecoveryPlan = JSON.parse(undecided.stdout);
  const { nodeId: newest } = logs
    .filter(({ status }) => status === 'abandoned')
    .sort((left, right) => right.lastEpoch - left.lastEpoch || right.logEndOffset - left.logEndOffset)[0]!;
  await recoverAndStart(scenario, survivor, '--from', ...copies, '--use-node', `${newest}`);
  deepStrictEqual(await exitedBrokers(cluster, survivor), []);
  await cluster.isReady('broker', from, BOUND_MS);
  deepStrictEqual([(await partitionOf(cluster, 'moved')).leader, await batchesIn(cluster, 'moved')], [to, 2]);
  deepStrictEqual(await problemsOfOrders(scenario, 1), []);
}

/** The operator gives up the newer metadata. No id is issued again, and the reassigned partition is not served empty. */
async function abandonNewerMetadata(scenario: LostQuorum) {
  const { cluster, survivor, from, to } = scenario;
  await recoverAndStart(scenario, survivor, '--lost-brokers', '1,2');
  for (const id of cluster.ids('broker')) await restartWithoutLog(cluster, 'broker', id);
  for (const id of cluster.ids('broker')) await cluster.isReady('broker', id, BOUND_MS);
  deepStrictEqual(await problemsOfOrders(scenario, 1), []);
  const query = ['-b', cluster.bootstrap, '-Q', '-t', 'moved:0:-1'];
  const { code, stdout } = await runCommand('kcat', query, { anyExit: true });
  expect(code !== 0, `the reassigned partition is online without its records: ${stdout}`);

  const stray = readdirSync(logDirOf(cluster, 'broker', to)).find((name) => /^moved-0\..*-stray$/.test(name));
  const replica = join(logDirOf(cluster, 'broker', from), 'moved-0');
  await stopNode(cluster, 'broker', from);
  rmSync(replica, { recursive: true });
  cpSync(join(logDirOf(cluster, 'broker', to), `${stray}`), replica, { recursive: true });
  cluster.restart('broker', from);
  await cluster.isReady('broker', from, BOUND_MS);
  deepStrictEqual(await batchesIn(cluster, 'moved'), 1);
}

async function onLostQuorum(
  startCluster: StartCluster,
  options: ClusterOptions,
  check: (scenario: LostQuorum, log: string[]) => Promise<void>,
) {
  const log: string[] = [];
  const scenario = await loseQuorum(startCluster, { ...options, log: (chunk) => log.push(`${chunk}`) });
  try {
    await check(scenario, log);
  } finally {
    await scenario.cluster.stop();
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await onLostQuorum(startCluster, { gateways: 1 }, recoverAgain);
  note('the brokers kept serving with their logs, and a second recovery lost nothing');
  await onLostQuorum(startCluster, {}, abandonNewerMetadata);
  note('without the newer metadata, the reassigned partition stayed unavailable until its directory was restored');
}
