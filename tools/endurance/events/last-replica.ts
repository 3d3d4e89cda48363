// Shrinks an ISR to its last member and then to none, with one machine that loses its newest writes. The configuration
// promises to survive that, whichever machine returns first (KIP-966).
import { ORDERS_TOPIC } from '../clients/workload.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import type { Event } from '../schedule.ts';
import { sleepSeconds } from '../wait-for.ts';
import { DISK_FAULTS } from './disk-events.ts';
import type { Running } from './events.ts';
import { PROCESS_FAULTS } from './process-events.ts';

const PARTITION = `${ORDERS_TOPIC}-0`;
/** Longer than `broker.session.timeout.ms`, so that a broker that is down is fenced. */
const SESSION_SECONDS = 11;
/** Time for records to be acknowledged that only two replicas have. */
const TRAFFIC_SECONDS = 4;

/** The machine that fails first, the one that loses writes, and the one that keeps all records. */
export function chooseMachines(cluster: Cluster, { isLossyLeader }: Pick<Event, 'isLossyLeader'>) {
  const [leader, follower, first] = cluster.partitions[PARTITION]!.replicas.map((id) => cluster.withId(id));
  return isLossyLeader
    ? { first: first!, lossy: leader!, intact: follower! }
    : { first: first!, lossy: follower!, intact: leader! };
}

export async function lastReplica({ cluster, note, isLossyLeader, ...event }: Running<'last-replica'>) {
  const { firstFails, intactFails, lossyFails, isLossyLast, returnsFirst } = event;
  const { first, lossy, intact } = chooseMachines(cluster, { isLossyLeader });
  note(`first: ${first.name}, lossy: ${lossy.name}, intact: ${intact.name}`);
  const leavesIsr = (node: Node) =>
    cluster.waitForPartitions(
      `still have ${node.name} in the ISR`,
      ({ isr }) => !isr.some((id) => node.ids.includes(id)),
    );

  const bringBack: Partial<Record<typeof returnsFirst, () => unknown>> = {
    first: await PROCESS_FAULTS[firstFails](first, cluster),
  };
  await leavesIsr(first);
  await sleepSeconds(TRAFFIC_SECONDS);
  const failures = [
    { role: 'lossy' as const, node: lossy, fail: () => DISK_FAULTS[lossyFails](lossy, cluster) },
    { role: 'intact' as const, node: intact, fail: () => PROCESS_FAULTS[intactFails](intact, cluster) },
  ];
  const [second, last] = isLossyLast ? failures.reverse() : failures;
  bringBack[second!.role] = await second!.fail();
  await leavesIsr(second!.node);
  bringBack[last!.role] = await last!.fail();
  await sleepSeconds(SESSION_SECONDS);

  // The only machine with all records returns last, unless it returns first.
  const order = [...new Set([returnsFirst, 'lossy', 'first', 'intact'] as const)];
  for (const role of order) {
    await bringBack[role]!();
    const isLossyBeforeIntact = role === 'lossy' && returnsFirst !== 'intact';
    if (role === returnsFirst || isLossyBeforeIntact) {
      // A cluster that wrongly elects a broker of this machine has time to do so, and to acknowledge records.
      await cluster.waitUntilReady({ first, lossy, intact }[role]);
      await sleepSeconds(TRAFFIC_SECONDS);
    }
  }
}
