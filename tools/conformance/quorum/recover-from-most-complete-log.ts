import { deepStrictEqual, match } from 'node:assert';
import { rmSync } from 'node:fs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import {
  batchesIn,
  collectLogs,
  exitedBrokers,
  logDirOf,
  loseQuorum,
  partitionOf,
  problemsOfOrders,
  recover,
  recoverAndStart,
  restartBrokers,
  type LostQuorum,
} from '../harness/lost-quorum.ts';
import { formatNode } from '../harness/milena-node.ts';

export const title =
  "quorum recover takes a broker's metadata log when the surviving controller is behind, and when no controller disk is left";
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

/** Recovers on `controller` from the logs of the running brokers, and checks that nothing is lost or issued again. */
async function recoverAndCheck(scenario: LostQuorum, controller: number, batches: number) {
  const { cluster, to } = scenario;
  const copies = await collectLogs(cluster, ['broker']);
  const plan = await recoverAndStart(scenario, controller, '--from', ...copies);
  const problems = (await exitedBrokers(cluster, controller)).map((id) => `broker ${id} exited`);
  if (problems.length === 0) problems.push(...(await problemsOfOrders(scenario, batches++)));
  await restartBrokers(cluster);
  const { leader } = await partitionOf(cluster, 'moved');
  const moved = await batchesIn(cluster, 'moved');
  if (leader !== to || moved !== 1) problems.push(`the reassigned partition has ${moved} batches on broker ${leader}`);
  problems.push(...(await problemsOfOrders(scenario, batches)));
  deepStrictEqual(problems, []);
  return plan;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const scenario = await loseQuorum(startCluster);
  const { cluster, clusterId, survivor, lost } = scenario;
  try {
    const alone = await recover(cluster, survivor, '--yes-i-accept-data-loss', clusterId);
    deepStrictEqual(alone.code, 1);
    match(alone.stderr, /no metadata log was given for brokers 1, 2/);
    const first = await recoverAndCheck(scenario, survivor, 1);
    note(`the survivor was behind: recovered from node ${first.sourceNodeId}`);

    const { leaderEpoch } = await partitionOf(cluster, 'orders');
    await cluster.kill9('controller', survivor);
    for (const id of cluster.ids('controller')) rmSync(logDirOf(cluster, 'controller', id), { recursive: true });
    await formatNode(cluster.configFile('controller', lost[0]!), { clusterId, flags: ['--no-initial-controllers'] });
    const second = await recoverAndCheck({ ...scenario, leaderEpoch }, lost[0]!, 3);
    note(`no controller disk was left: recovered from node ${second.sourceNodeId}`);
  } finally {
    await cluster.stop();
  }
}
