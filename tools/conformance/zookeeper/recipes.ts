import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { startCuratorRecipes, startKazooRecipes, type RecipeReport } from '../harness/clients/zookeeper-recipes.ts';
import { expect } from '../harness/process.ts';

export const title =
  'the locks, elections, barriers and queues of kazoo and Curator stay correct while shims and controllers are killed';
export const needs = ['python', 'zookeeperTools'];
export const tier = 'full';
export const timeoutMs = 360_000;

const minuteMs = 60_000;
/** How long a killed process stays down. `togetherMs` is how long all run before the next kill. */
const awayMs = 1_500;
const togetherMs = 4_000;
/** The longest allowed wait for one step. Participants queue behind each other, so a wait can span several kills. */
const stepWithinMs = 30_000;

/** Kills each shim and the active controller in turn until the time is over. Returns the number of kills. */
async function tearAt(cluster: Cluster, minutes: number) {
  const endsAt = performance.now() + minutes * minuteMs;
  const shims = cluster.ids('zookeeper');
  let kills = 0;
  while (performance.now() < endsAt) {
    const isController = kills % 2 === 1;
    const role = isController ? 'controller' : 'zookeeper';
    const id = isController ? await cluster.activeController() : shims[(kills / 2) % shims.length]!;
    await cluster.kill9(role, id);
    await delay(awayMs);
    cluster.restart(role, id);
    kills += 1;
    await delay(togetherMs);
  }
  return kills;
}

function checkOutcome(name: string, { done, complaints, longestMs }: RecipeReport, note: Note) {
  expect(complaints.length === 0, `${name}: ${complaints.join(', ')}`);
  for (const [recipe, times] of Object.entries(done)) {
    expect(longestMs[recipe]! < stepWithinMs, `${name}: a client waited ${longestMs[recipe]} ms in ${recipe}`);
    note(`${name}: ${recipe} ${times} times, the slowest took ${longestMs[recipe]} ms`);
  }
}

export async function run(note: Note, { rounds: minutes = 1 } = {}) {
  const cluster = await startCluster({ controllers: 3, brokers: 1, shims: 3 });
  const hosts = cluster.ids('zookeeper').map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER'));
  const programs = { kazoo: startKazooRecipes(hosts.join()), Curator: startCuratorRecipes(hosts.join()) };
  try {
    note(`${await tearAt(cluster, minutes)} processes killed and started again`);
    const outcomes = await Promise.all(
      Object.entries(programs).map(async ([name, program]) => [name, await program.finish()] as const),
    );
    for (const [name, outcome] of outcomes) checkOutcome(name, outcome, note);
  } finally {
    for (const program of Object.values(programs)) program.kill();
    await cluster.stop();
  }
}
