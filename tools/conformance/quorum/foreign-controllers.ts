import type { Note, CaseContext } from '../harness/case-context.ts';
import { describeQuorum, untilQuorum } from '../harness/clients/controllers.ts';
import type { Cluster } from '../harness/cluster.ts';
import {
  eraseControllers,
  startServingCheck,
  unmountControllers,
  untilNotReady,
  WAIT_MS,
} from '../harness/lost-controllers.ts';
import { formatNode } from '../harness/milena-node.ts';
import { expect } from '../harness/process.ts';

export const title =
  'brokers keep serving and keep their metadata beside controllers that were formatted again, with any cluster id';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const OTHER_CLUSTER_ID = 'b3RoZXItY2x1c3Rlci4uLg';

/** Starts the controller on a newly formatted disk, and restarts it until its epoch is at least `epochMin`. */
async function foundAgain(cluster: Cluster, clusterId: string, epochMin: number) {
  const id = cluster.ids('controller')[0]!;
  await eraseControllers(cluster);
  await formatNode(cluster.configFile('controller', id), { clusterId, flags: ['--standalone'] });
  for (;;) {
    cluster.restart('controller', id);
    const { leaderEpoch } = await untilQuorum('a leader', cluster, [id], ({ leaderId }) => leaderId === id);
    if (leaderEpoch >= epochMin) return;
    await cluster.kill9('controller', id);
  }
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, readyWithinMs: 2 * WAIT_MS });
  const brokers = cluster.ids('broker');
  try {
    const checkServing = await startServingCheck(cluster);
    const { clusterId, leaderEpoch } = await describeQuorum(cluster, cluster.ids('controller'));
    const restoreControllers = await unmountControllers(cluster);

    await foundAgain(cluster, OTHER_CLUSTER_ID, 1);
    for (const id of brokers) await untilNotReady(cluster, 'broker', id, /belong to another cluster/);
    await checkServing('beside another cluster');

    // With a higher epoch, Raft alone would make the brokers follow the new leader.
    await foundAgain(cluster, clusterId, leaderEpoch + 1);
    for (const id of brokers) await untilNotReady(cluster, 'broker', id, /another metadata log/);
    await checkServing('beside an empty quorum with the same cluster id');

    await cluster.killAndRestart('broker', brokers[0]!);
    const exitCode = await cluster.exited('broker', brokers[0]!, WAIT_MS);
    expect(exitCode === 1, `a broker that starts beside the empty quorum exits with ${exitCode}`);

    await restoreControllers();
    cluster.restart('broker', brokers[0]!);
    for (const id of brokers) await cluster.isReady('broker', id, WAIT_MS);
    await checkServing('after the return of the controller disk');
  } finally {
    await cluster.stop();
  }
}
