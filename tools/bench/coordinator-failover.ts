// Group coordinator failover time: three brokers and one `__consumer_offsets` partition, so one coordinator has all
// groups. Measured from the kill to the first successful OffsetFetch at another broker. For comparison, also measures a
// cluster that has lost its coordinator state stores and must replay the topic.
// COORDINATOR_FAILOVER_ROUNDS (5)
// COORDINATOR_FAILOVER_GROUPS (10000): with 100 offsets each
// COORDINATOR_FAILOVER_TIMES (1): how often each offset is committed
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import { footprint } from '../conformance/harness/footprint.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { spread } from '../conformance/harness/process.ts';
import { Brokers, commitOffsets, offsetsPerGroup, oneCoordinator } from './compare/committed-offsets.ts';

const rounds = Number(process.env.COORDINATOR_FAILOVER_ROUNDS ?? '5');
const groups = Number(process.env.COORDINATOR_FAILOVER_GROUPS ?? '10000');
const times = Number(process.env.COORDINATOR_FAILOVER_TIMES ?? '1');
const topicOfOffsets = '__consumer_offsets';

export const title = `failover of a coordinator with ${groups * offsetsPerGroup} committed offsets, each written ${times} times, ${rounds} rounds`;
export const needs: Prerequisite[] = ['rawClient'];

function memory(cluster: Cluster) {
  return cluster.ids('broker').map((id) => `${Math.round(footprint(cluster.pid('broker', id)).rssMib)} MiB`);
}

/** Kills the coordinator and returns the ms until another broker responds. */
async function killCoordinator(cluster: Cluster, brokers: Brokers, round: number) {
  const coordinator = await brokers.coordinator();
  const others = cluster.ids('broker').filter((id) => id !== coordinator);
  await Promise.all(others.map((id) => brokers.at(id).request('ApiVersions', 0)));
  const began = performance.now();
  cluster.signal('broker', coordinator, 'SIGKILL');
  await brokers.fetched(others, (round * 997) % groups);
  const tookMs = performance.now() - began;
  await cluster.exited('broker', coordinator, 5_000);
  cluster.restart('broker', coordinator);
  await cluster.isReady('broker', coordinator, 60_000);
  await cluster.inEveryIsr(topicOfOffsets, coordinator, 60_000);
  return tookMs;
}

/** Kills all brokers, deletes the files `removed` and restarts them. Returns the ms until offsets can be fetched. */
async function startAgain(cluster: Cluster, brokers: Brokers, removed: string[]) {
  const ids = cluster.ids('broker');
  brokers.close();
  for (const id of ids) await cluster.kill9('broker', id);
  for (const id of ids)
    for (const name of removed) rmSync(join(cluster.data, `broker-${id}`, name), { recursive: true });
  const began = performance.now();
  for (const id of ids) cluster.restart('broker', id);
  await Promise.all(ids.map((id) => cluster.isReady('broker', id, 60_000)));
  await brokers.fetched(ids, 0);
  return Math.round(performance.now() - began);
}

export async function run(print: Note) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, set: oneCoordinator });
  const brokers = new Brokers(cluster);
  try {
    print(`memory of the brokers before: ${memory(cluster).join(', ')}`);
    const began = performance.now();
    await commitOffsets(cluster, { groups, times });
    print(`committed in ${Math.round((performance.now() - began) / 1000)} s; memory ${memory(cluster).join(', ')}`);
    const tookMs = [];
    for (let round = 0; round < rounds; round += 1) {
      await delay(20_000); // lets a restarted broker load its state
      tookMs.push(await killCoordinator(cluster, brokers, round));
    }
    print(`killed: ${spread(tookMs)}; memory ${memory(cluster).join(', ')}`);
    print(`all killed and started again: ${await startAgain(cluster, brokers, [])} ms`);
    print(`the same without their stores: ${await startAgain(cluster, brokers, ['.coordinator-state'])} ms`);
  } finally {
    brokers.close();
    await cluster.stop();
  }
}
