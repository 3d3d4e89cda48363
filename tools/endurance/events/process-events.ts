// Faults of a node's processes and of its clock.
import { run } from '../../conformance/harness/process.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { monitorOf } from '../cluster/milena.ts';
import type { Node } from '../cluster/node.ts';
import { isAlive, isRunnable, lacksMapping, processesIn, signalAll } from '../cluster/processes.ts';
import { clockOffsetLibrary } from '../prerequisites.ts';
import { sleepSeconds, waitFor } from '../wait-for.ts';
import type { Fault, Running } from './events.ts';
import { observeEffect } from './observe-effect.ts';

/**
 * Call it before a signal. Returns the functions that observe afterwards that the processes have ended, or are stopped.
 * @param only The one process that the signal is for. The default is all processes of the service.
 */
export function watchProcesses(node: Node, cluster: Cluster, only?: number) {
  const pids = processesIn(node.directory).filter((pid) => pid === (only ?? pid));
  const supervised = node.ids.length > 1 ? node.ids.length : 0;
  const expected = only === undefined ? 1 + supervised : 1;
  const observe = (of: 'exit' | 'pause', isRunning: (pid: number) => boolean) =>
    observeEffect(cluster, node, () => ({ of, expected, found: pids.length, running: pids.filter(isRunning).length }));
  return { haveEnded: () => observe('exit', isAlive), areStopped: () => observe('pause', isRunnable) };
}

/** Like `node.stop`, for a node that must be running. */
export async function stopNode(node: Node, cluster: Cluster, signal: 'SIGTERM' | 'SIGKILL') {
  const processes = watchProcesses(node, cluster);
  await node.stop(signal);
  await processes.haveEnded();
}

/** Stops one process or all, and returns the function that continues them. They must be stopped until then. */
async function pause(node: Node, cluster: Cluster, only?: number) {
  const processes = watchProcesses(node, cluster, only);
  const send = (signal: NodeJS.Signals) => (only === undefined ? node.signal(signal) : signalAll([only], signal));
  send('SIGSTOP');
  return async () => {
    await processes.areStopped();
    send('SIGCONT');
  };
}

/** Each of these makes a node fail, and returns the function that brings it back. */
export const PROCESS_FAULTS = {
  async kill(node, cluster) {
    await stopNode(node, cluster, 'SIGKILL');
    return () => node.start();
  },
  async restart(node, cluster) {
    await stopNode(node, cluster, 'SIGTERM');
    return () => node.start();
  },
  pause: (node, cluster) => pause(node, cluster),
} satisfies Record<string, Fault>;

/** The supervisor starts the broker again. */
export async function killBroker({ cluster, node, brokerIds: [id] }: Running<'kill-broker'>) {
  const { brokerExitCount } = node;
  const pid = node.pidOf(id!);
  const broker = watchProcesses(node, cluster, pid);
  node.mayExit = true;
  process.kill(pid, 'SIGKILL');
  await waitFor(() => (node.brokerExitCount > brokerExitCount ? undefined : `${node.name} has not logged the exit`));
  node.mayExit = false;
  await broker.haveEnded();
}

export async function pauseBroker({ cluster, node, brokerIds: [id], seconds }: Running<'pause-broker'>) {
  const resume = await pause(node, cluster, node.pidOf(id!));
  await sleepSeconds(seconds);
  await resume();
}

/** Faults of a supervisor alone, in the form of `PROCESS_FAULTS`. */
export const SUPERVISOR_FAULTS = {
  async kill(node, cluster) {
    const processes = watchProcesses(node, cluster);
    await node.killSupervisor();
    await processes.haveEnded();
    return () => node.start();
  },
  pause: (node, cluster) => pause(node, cluster, node.pid),
} satisfies Record<string, Fault>;

export async function killAll({ cluster, seconds }: Running<'kill-all'>) {
  // Looking for the processes between two signals would spread the signals over more time.
  const watched = cluster.nodes.map((node) => watchProcesses(node, cluster));
  await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
  await Promise.all(watched.map((processes) => processes.haveEnded()));
  await sleepSeconds(seconds);
  for (const node of cluster.nodes) node.start();
}

/**
 * The time of a node in epoch milliseconds, or NaN if it does not respond. Apache Kafka has no HTTP listener that
 * reports it, so another process with the same clock stands in for it.
 */
async function readClock(node: Node, { system, operator }: Cluster) {
  if (system.isMilena) {
    const response = await operator.request(`${monitorOf(node)}/healthz`).catch(() => undefined);
    return Date.parse(response?.date ?? '');
  }
  const env = { LD_PRELOAD: clockOffsetLibrary, CLOCK_OFFSET_FILE: node.clockFile };
  return Number((await run('date', ['+%s%3N'], { env })).stdout);
}

function moveClock(node: Node, cluster: Cluster, wantedSeconds: number) {
  node.setClockOffset(wantedSeconds);
  return observeEffect(cluster, node, async () => {
    const seconds = ((await readClock(node, cluster)) - Date.now()) / 1000;
    const processesWithout = processesIn(node.directory).filter((pid) => lacksMapping(pid, node.clockFile)).length;
    return { of: 'clock', wantedSeconds, seconds, processesWithout };
  });
}

/** Moves the clock and later corrects it, so that it jumps in both directions. */
export async function jumpClock({ cluster, node, seconds, bySeconds }: Running<'clock-jump'>) {
  await Promise.all([moveClock(node, cluster, bySeconds), sleepSeconds(seconds)]);
  await moveClock(node, cluster, 0);
}
