// Faults of a node's processes and of its clock.
import type { Node } from '../cluster/node.ts';
import { sleepSeconds, waitFor } from '../wait-for.ts';
import type { Fault, Running } from './events.ts';

/** Each of these makes a node fail, and returns the function that brings it back. */
export const PROCESS_FAULTS = {
  async kill(node: Node) {
    await node.stop('SIGKILL');
    return () => node.start();
  },
  async restart(node) {
    await node.stop('SIGTERM');
    return () => node.start();
  },
  async pause(node: Node) {
    node.signal('SIGSTOP');
    return () => node.signal('SIGCONT');
  },
} satisfies Record<string, Fault>;

/** The supervisor starts the broker again. */
export async function killBroker({ node, brokerIds: [id] }: Running<'kill-broker'>) {
  const { brokerExitCount } = node;
  node.mayExit = true;
  node.signalBroker(id!, 'SIGKILL');
  await waitFor(() => (node.brokerExitCount > brokerExitCount ? undefined : `${node.name} has not logged the exit`));
  node.mayExit = false;
}

export async function pauseBroker({ node, brokerIds: [id], seconds }: Running<'pause-broker'>) {
  node.signalBroker(id!, 'SIGSTOP');
  await sleepSeconds(seconds);
  node.signalBroker(id!, 'SIGCONT');
}

/** Faults of a supervisor alone, in the form of `PROCESS_FAULTS`. */
export const SUPERVISOR_FAULTS = {
  async kill(node: Node) {
    await node.killSupervisor();
    return () => node.start();
  },
  async pause(node: Node) {
    node.signalSupervisor('SIGSTOP');
    return () => node.signalSupervisor('SIGCONT');
  },
};

export async function killAll({ cluster, seconds }: Running<'kill-all'>) {
  await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
  await sleepSeconds(seconds);
  for (const node of cluster.nodes) node.start();
}

/** Moves the clock and later corrects it, so that it jumps in both directions. */
export async function jumpClock({ node, seconds, bySeconds }: Running<'clock-jump'>) {
  node.setClockOffset(bySeconds);
  await sleepSeconds(seconds);
  node.setClockOffset(0);
}
