// Three real controllers with a million partitions: creation, memory, snapshots, restart, failover, and the controlled
// shutdown or crash of a broker that leads a tenth of the partitions. The brokers are stubs without logs; one real
// broker without replicas shows what the metadata costs every broker.
// CONTROLLER_SCALE_PARTITIONS (1000000)
// CONTROLLER_SCALE_ROUNDS (3): failovers of each kind
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note } from '../conformance/harness/case-context.ts';
import { milenaJson, startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import { capture, spread, until } from '../conformance/harness/process.ts';
import { disturbances, endsProcess, failController, sayWhatIsMissing, type Quorum } from './outside/fail-controller.ts';
import { liveBytes } from './outside/live-memory.ts';
import { startOutside } from './outside/start-outside.ts';

const partitions = Number(process.env.CONTROLLER_SCALE_PARTITIONS ?? '1000000');
const rounds = Number(process.env.CONTROLLER_SCALE_ROUNDS ?? '3');

export const title = `three controllers with ${partitions} partitions (RF 3, 10 brokers that keep no logs)`;

const width = 5_000;
const brokers = 10;

interface Bench extends Quorum {
  print: Note;
  /** The nodes' log lines about snapshots. */
  heard: Set<string>;
}

const residentMiB = (pid: number) =>
  Number(capture(/VmRSS:\s+(\d+) kB/, readFileSync(`/proc/${pid}/status`, 'utf8'))) / 1024;

/** Milliseconds until a process that was started just now is ready. */
async function readyAfter(cluster: Cluster, role: ProcessRole, id: number) {
  const started = performance.now();
  await until(`${role} ${id} to be ready`, 120_000, () => {
    if (!cluster.isAlive(role, id)) throw new Error(`${role} ${id} has ended\n${cluster.recentLog()}`);
    return cluster.reportsReady(role, id);
  });
  return performance.now() - started;
}

/** Saves the nodes' log lines about snapshots before newer lines evict them. */
function listen({ cluster, heard }: Bench) {
  const lines = Buffer.concat(cluster.errors).toString().split('\n');
  for (const line of lines) if (/ metadata snapshot"}$/.test(line)) heard.add(line);
}

/** Snapshot durations in ms by node, from the log messages that start with `verb`. */
function snapshotTimes({ heard }: Bench, verb: string) {
  const byNode = new Map<string, string[]>();
  for (const line of heard) {
    const {
      service,
      node_id: id,
      tookMs,
      msg,
    }: { service: string; node_id: number; tookMs: number; msg: string } = JSON.parse(line);
    if (!msg.startsWith(verb)) continue;
    const node = `${service === 'broker' ? 'broker' : 'controller'} ${id}`;
    byNode.set(node, [...(byNode.get(node) ?? []), text(tookMs)]);
  }
  return [...byNode].sort().map(([node, times]) => `${node}: ${times.join(', ')}`);
}

const text = (ms: number) => (ms >= 10_000 ? `${(ms / 1000).toFixed(1)} s` : `${ms.toFixed(0)} ms`);

export async function run(print: Note) {
  const cluster = await startCluster({ controllers: 3, brokers: 1 });
  const ids = cluster.ids('controller');
  const listeners = ids.map((id) => cluster.listener('controller', id, 'CONTROLLER'));
  const { clusterId } = await milenaJson('quorum', 'describe', '--bootstrap-controller', listeners[0]!);
  const outside = await startOutside(clusterId, listeners, { observes: true });
  const bench: Bench = { cluster, outside, ids, print, heard: new Set() };
  try {
    const empty = {
      controller: await liveBytes(cluster.pid('controller', ids[0]!)),
      broker: await liveBytes(cluster.pid('broker', 1)),
    };
    // The real broker is assigned no replicas while it is stopped.
    await cluster.terminate('broker', 1, 20_000);
    await outside.run('brokers', { count: brokers });
    await load(bench);
    await measureFailovers(bench);
    await startBroker(bench);
    await weigh(bench, empty);
    await loseBrokers(bench);
  } finally {
    outside.stop();
    await cluster.stop();
  }
}

async function load(bench: Bench) {
  const { outside, print } = bench;
  const started = performance.now();
  await outside.run('load', { partitions, width, replicationFactor: 3 });
  await outside.run('seen', { partitions });
  const seconds = (performance.now() - started) / 1000;
  print(
    `created in ${seconds.toFixed(1)} s, ${Math.round(partitions / seconds)} partitions/s, until an observer has all`,
  );
  await delay(3_000);
  listen(bench);
}

async function measureFailovers(bench: Bench) {
  const { cluster, print } = bench;
  const restarts = [];
  for (const how of disturbances) {
    const times = [];
    for (let done = 0; done < rounds; done += 1) {
      const leaderId = await cluster.activeController();
      listen(bench);
      times.push(await failController(bench, { leaderId, how }));
      const readyMs = await readyAfter(cluster, 'controller', leaderId);
      if (endsProcess(how)) restarts.push(readyMs);
    }
    print(`${how} of the active controller, first create that another one committed: ${spread(times)}`);
  }
  sayWhatIsMissing(print);
  print(`a controller that is started again is ready: ${spread(restarts)}`);
}

async function startBroker({ cluster, print }: Bench) {
  cluster.restart('broker', 1);
  print(`a broker that has none of the metadata yet is ready after ${text(await readyAfter(cluster, 'broker', 1))}`);
}

async function weigh(bench: Bench, empty: { controller: number; broker: number }) {
  const { cluster, ids, print } = bench;
  await delay(3_000);
  for (const [role, id] of [...ids.map((each) => ['controller', each] as const), ['broker', 1] as const]) {
    const pid = cluster.pid(role, id);
    const live = await liveBytes(pid);
    const each = ((live - empty[role]) / partitions).toFixed(0);
    print(
      `${role} ${id}: ${each} bytes a partition more than without, ${(live / 2 ** 20).toFixed(0)} MiB live, ${residentMiB(pid).toFixed(0)} MiB resident`,
    );
  }
  listen(bench);
  for (const verb of ['wrote', 'loaded']) {
    for (const line of snapshotTimes(bench, verb)) print(`${verb} snapshots: ${line}`);
  }
}

async function loseBrokers({ outside, print }: Bench) {
  const stopped = await outside.run('shutDown', { brokerId: 1001 });
  print(
    `controlled shutdown of a broker with ${stopped.leaderships} leaderships: all moved after ${text(stopped.movedMs)}, it may stop after ${text(stopped.mayStopMs)}`,
  );
  const crashed = await outside.run('crash', { brokerId: 1002 });
  print(
    `a silent broker with ${crashed.leaderships} leaderships: noticed after ${text(crashed.noticedMs)}, then all moved within ${text(crashed.movedMs)}`,
  );
}
