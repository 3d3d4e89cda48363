// Time from spawning `milena dev --json` on an empty data directory to its ready line, and memory per process then.
import { readFileSync } from 'node:fs';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { capture, expect, median } from '../conformance/harness/process.mjs';

export const title = 'start-up: spawn of `milena dev --json` to ready, empty data directory';

const shapes = [
  { name: 'one process', controllers: 1, brokers: 1 },
  { name: '3 + 3 processes', controllers: 3, brokers: 3 },
];
const rounds = 5;

/** Resident set of a process in MiB, from /proc. */
function residentMiB(pid) {
  return Number(capture(/VmRSS:\s+(\d+) kB/, readFileSync(`/proc/${pid}/status`, 'utf8'))) / 1024;
}

export async function run(print) {
  const times = Object.fromEntries(shapes.map(({ name }) => [name, /** @type {number[]} */ ([])]));
  const memory = new Map();
  for (let round = 0; round < rounds; round += 1) {
    for (const { name, controllers, brokers } of shapes) {
      const cluster = await startCluster({ controllers, brokers });
      expect(
        cluster.dev !== undefined && cluster.readyAfterMs !== undefined,
        'the cluster was not started by milena dev',
      );
      times[name].push(cluster.readyAfterMs);
      const pids = new Map(cluster.ready.processes.map(({ role, id, pid }) => [pid, `${role} ${id}`]));
      pids.set(cluster.dev.pid, pids.get(cluster.dev.pid) ?? 'dev');
      memory.set(name, [...pids].map(([pid, who]) => `${who} ${residentMiB(pid).toFixed(0)}`).join(', '));
      await cluster.stop();
    }
  }
  for (const { name } of shapes) {
    print(
      `${name}: median ${median(times[name]).toFixed(0)} ms (${times[name].map((each) => each.toFixed(0)).join(', ')})`,
    );
    print(`${name}: resident MiB when ready: ${memory.get(name)}`);
  }
}
