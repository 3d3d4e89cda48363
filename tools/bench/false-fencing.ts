// Whether an overloaded machine makes the controller fence live brokers: three combined nodes with default settings,
// a producer with acks=all, and one busy loop per core. Fails if a broker is fenced.
// FALSE_FENCING_MINUTES (30)
// FALSE_FENCING_NICE (0): niceness of the busy loops
// FALSE_FENCING_RATE (500): records per second
import { spawn } from 'node:child_process';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { startLoad } from '../conformance/harness/clients/load.ts';
import { createTopic, type Cluster } from '../conformance/harness/cluster.ts';
import { startCombinedNodes } from '../conformance/harness/combined-nodes.ts';
import { fencingMetrics, untilFastFencingAllowed } from '../conformance/harness/hung-brokers.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect } from '../conformance/harness/process.ts';

const minutes = Number(process.env.FALSE_FENCING_MINUTES ?? '30');
const nice = process.env.FALSE_FENCING_NICE ?? '0';
const rate = Number(process.env.FALSE_FENCING_RATE ?? '500');
const topic = 'events';
const partitions = 12;

export const title = `${minutes} minutes of ${rate} records a second while busy loops (nice ${nice}) saturate every core`;
export const needs: Prerequisite[] = ['kcat', 'python'];

/** Idle and total time of all cores since boot, in milliseconds. */
function cpuTimes() {
  const sum = (values: number[]) => values.reduce((total, value) => total + value);
  const all = cpus().map(({ times }) => times);
  return { idle: sum(all.map(({ idle }) => idle)), total: sum(all.flatMap((times) => Object.values(times))) };
}

/** Prints the counts since the start every minute, and returns the number of fencings. */
async function observe(cluster: Cluster, print: Note) {
  const first = await fencingMetrics(cluster);
  let fencings = 0;
  for (let minute = 1; minute <= minutes; minute += 1) {
    const before = cpuTimes();
    await delay(60_000);
    const after = cpuTimes();
    const now = await fencingMetrics(cluster);
    const idlePercent = (100 * (after.idle - before.idle)) / (after.total - before.total);
    fencings = now.fencings;
    print(
      `minute ${minute}: ${fencings} fencings, ${now.epoch - first.epoch} controller elections, ` +
        `longest heartbeat gap ${now.heartbeatGapMs} ms, CPU idle ${idlePercent.toFixed(1)} %, load ${loadavg()[0]!.toFixed(1)}`,
    );
  }
  return fencings;
}

export async function run(print: Note) {
  const cluster = await startCombinedNodes();
  const { bootstrap, data: directory } = cluster;
  const busyLoops = [];
  let load;
  try {
    await createTopic(bootstrap, topic, { partitions, replicas: 3 });
    load = await startLoad({
      bootstrap,
      topic,
      partitions,
      rate,
      keyBytes: 200,
      directory,
      seconds: 60 * (minutes + 5),
    });
    await untilFastFencingAllowed(cluster);
    // A loop ends by itself if this process is killed.
    const loop = ['-n', nice, 'sh', '-c', `while kill -0 ${process.pid}; do :; done`];
    for (let core = 0; core < availableParallelism(); core += 1)
      busyLoops.push(spawn('nice', loop, { stdio: 'ignore' }));
    const fencings = await observe(cluster, print);
    await untilFastFencingAllowed(cluster);
    const rows = await load.stop();
    const failed = rows.filter(({ error }) => error !== undefined).length;
    const slowestMs = rows.reduce((max, { sent, done }) => Math.max(max, done - sent), 0);
    print(`${rows.length} records, ${failed} failed, slowest acknowledgement ${Math.round(slowestMs)} ms`);
    expect(fencings === 0, `${fencings} live brokers were fenced\n${cluster.recentLog()}`);
  } finally {
    for (const loop of busyLoops) loop.kill('SIGKILL');
    load?.kill();
    await cluster.stop();
  }
}
