// Compares znode operations with a three-node Apache ZooKeeper ensemble on the same machine. Both ensembles run
// throughout and are measured in turn; the clients share the same cores.
// ZOOKEEPER_ROUNDS (5): rounds per workload, and number of leader kills
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { footprint, shareOfMemory } from '../conformance/harness/footprint.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { median, spread, until } from '../conformance/harness/process.ts';
import { startMilenaEnsemble, startZookeeperEnsemble, type Ensemble } from './zookeeper/ensembles.ts';
import { firstPath, Load } from './zookeeper/load.ts';
import { Writer } from './zookeeper/writer.ts';

const rounds = Number(process.env.ZOOKEEPER_ROUNDS ?? '5');
const seconds = 5;
/** Time for JIT compilation in both ensembles. */
const warmUpSeconds = 15;
const operations = ['setData', 'getData'] as const;
/** Writes per client around a leader kill. `steadyMs` is the time for all clients to notice the kill. */
const writes = 100;
const steadyMs = 1_000;

export const title = `znodes of 256 bytes, three nodes each, ${rounds} rounds`;
export const needs: Prerequisite[] = ['zookeeperTools'];

async function measureLoad(ensembles: Ensemble[], print: Note) {
  const loads = new Map<Ensemble, Load>();
  for (const ensemble of ensembles) loads.set(ensemble, await Load.start(ensemble.addresses));
  for (const operation of operations) {
    const measured = new Map<Ensemble, number[]>(ensembles.map((ensemble) => [ensemble, []]));
    for (const [, load] of loads) await load.perSecond(operation, warmUpSeconds);
    for (let round = 0; round < rounds; round += 1)
      for (const [ensemble, load] of loads) measured.get(ensemble)!.push(await load.perSecond(operation, seconds));
    for (const [{ name }, each] of measured) print(`${name}: ${operation} ${Math.round(median(each))}/s`);
  }
  for (const load of loads.values()) load.stop();
}

function measureMemory({ name, processes }: Ensemble, print: Note) {
  const pids = Object.values(processes()).flat();
  const resident = pids.map((pid) => Math.round(footprint(pid).rssMib));
  const together = Math.round(pids.reduce((sum, pid) => sum + shareOfMemory(pid), 0));
  print(`${name}: resident MiB after it: ${resident.join(', ')}; together ${together}, shared pages counted once`);
}

/** Kills the leader while clients write at every server, and returns the longest time that a client waited. */
async function longestGap(ensemble: Ensemble) {
  const { addresses } = ensemble;
  const writers = addresses.map((_, first) => new Writer(firstPath, { addresses, first }));
  const [longestMs] = await Promise.all([killUnder(writers, ensemble), ...writers.map(({ ended }) => ended)]);
  return longestMs;
}

async function killUnder(writers: Writer[], { killLeader }: Ensemble) {
  const haveWritten = (what: string, times: number) =>
    until(what, 60_000, () => writers.every(({ written }) => written >= times));
  await haveWritten('all clients to write', writes);
  await delay(steadyMs);
  for (const writer of writers) writer.longestMs = 0;
  const bringBack = await killLeader();
  await delay(steadyMs);
  for (const writer of writers) writer.written = 0;
  await haveWritten('all clients to write again', writes);
  for (const writer of writers) writer.stop();
  await bringBack();
  return Math.max(...writers.map(({ longestMs }) => longestMs));
}

export async function run(print: Note) {
  const ensembles: Ensemble[] = [];
  try {
    for (const start of [startZookeeperEnsemble, startMilenaEnsemble]) ensembles.push(await start());
    await measureLoad(ensembles, print);
    for (const ensemble of ensembles) measureMemory(ensemble, print);
    const gaps = new Map<Ensemble, number[]>(ensembles.map((ensemble) => [ensemble, []]));
    for (let round = 0; round < rounds; round += 1)
      for (const [ensemble, measured] of gaps) measured.push(await longestGap(ensemble));
    for (const [{ name }, each] of gaps)
      print(`${name}: longest gap in writes after kill -9 of the leader: ${spread(each)}`);
  } finally {
    await Promise.all(ensembles.map((ensemble) => ensemble.stop()));
  }
}
