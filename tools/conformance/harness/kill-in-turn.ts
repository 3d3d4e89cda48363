// Kills the nodes of a cluster while an application works.
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Cluster } from './cluster.ts';

/** How long each write lasts. The kill comes in the middle of it, so that requests are in flight. */
export const WRITE_MS = 2_000;
const REJOINED_WITHIN_MS = 120_000;

/**
 * Kills every broker in turn, so that each partition leader and each coordinator fails, and with the first broker the
 * active controller. A node is restarted only after the application has caught up without it.
 */
export async function killInTurn(
  cluster: Cluster,
  { topic, write, isCaughtUp }: { topic: string; write: () => Promise<unknown>; isCaughtUp: () => Promise<unknown> },
) {
  for (const [index, broker] of cluster.ids('broker').entries()) {
    const victims: { role: ProcessRole; id: number }[] = [{ role: 'broker', id: broker }];
    if (index === 0) victims.push({ role: 'controller', id: await cluster.activeController(60_000) });
    const kill = () => Promise.all(victims.map(({ role, id }) => cluster.kill9(role, id)));
    await Promise.all([write(), delay(WRITE_MS / 2).then(kill)]);
    await isCaughtUp();
    for (const { role, id } of victims) cluster.restart(role, id);
    await cluster.inEveryIsr(topic, broker, REJOINED_WITHIN_MS);
  }
}
