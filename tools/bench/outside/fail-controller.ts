// Fails the active controller while external admin clients call all controllers.
import type { Note } from '../../conformance/harness/case-context.ts';
import type { Cluster } from '../../conformance/harness/cluster.ts';
import { expect } from '../../conformance/harness/process.ts';
import { canCut } from './network-cut.ts';
import type { startOutside } from './start-outside.ts';

/** A signal, or a network cut. */
export type Disturbance = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'cut';

/** The controllers `ids` of a cluster, and their clients. */
export interface Quorum {
  cluster: Cluster;
  outside: Awaited<ReturnType<typeof startOutside>>;
  ids: number[];
}

const withinMs = 15_000;

/** Whether a fault ends the process. After the other faults the controller recovers without a restart. */
export const endsProcess = (how: string) => how === 'SIGKILL' || how === 'SIGTERM';

/** The faults to inject: signals and, where the machine permits it, a network cut without a TCP reset. */
export const disturbances: Disturbance[] = ['SIGKILL', 'SIGTERM', 'SIGSTOP', ...(canCut() ? ['cut' as const] : [])];

/** Reports the faults that could not be injected on this machine. */
export function sayWhatIsMissing(print: Note) {
  if (!canCut()) print('the network was not cut: that needs root, iptables and iproute2');
}

/**
 * Sends the signal `how` to controller `leaderId`, or cuts its network (`cut`). Returns the ms until another controller
 * has committed a topic creation. Restarts a process that exited; checks that a resumed one changed nothing.
 */
export async function failController(
  { cluster, outside, ids }: Quorum,
  { leaderId, how }: { leaderId: number; how: Disturbance },
) {
  const pid = cluster.pid('controller', leaderId);
  const { ms, isRejected, isFree } = await outside.run('fail', { pid, how, index: ids.indexOf(leaderId), withinMs });
  expect(Number.isFinite(ms), `${how}: no controller took over within ${withinMs} ms`);
  if (endsProcess(how)) {
    await cluster.exited('controller', leaderId, 20_000);
    cluster.restart('controller', leaderId);
    return ms;
  }
  expect(isRejected && isFree, `${how}: a controller that was away changed something when it came back`);
  return ms;
}
