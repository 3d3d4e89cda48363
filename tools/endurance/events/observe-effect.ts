// Puts the evidence that a fault has taken effect into the history.
import { setTimeout as delay } from 'node:timers/promises';
import { showsFault } from '../checks/check-effects.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Effect } from '../history.ts';
import { RECOVERY_TIMEOUT_MS } from '../wait-for.ts';

/** @param subject The node, or the object store. */
export function recordEffect({ history }: Cluster, subject: { name: string }, effect: Effect) {
  history.add({ type: 'effect', client: subject.name, at: Date.now(), ...effect });
}

/** For an effect that is late on a busy machine: repeats `observe` until it shows the fault, and records the last result. */
export async function observeEffect(
  cluster: Cluster,
  subject: { name: string },
  observe: () => Effect | Promise<Effect>,
) {
  const deadline = Date.now() + RECOVERY_TIMEOUT_MS;
  let effect = await observe();
  while (!showsFault(effect) && Date.now() < deadline) {
    await delay(50);
    effect = await observe();
  }
  recordEffect(cluster, subject, effect);
}
