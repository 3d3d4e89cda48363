import type { Cluster } from '../cluster/cluster';
import { untilCoordinated } from '../probes/groups';

/** Kills a broker and waits until the other brokers have taken over. Resolves to a function that restarts it. */
export async function killBroker(cluster: Cluster, id: number): Promise<() => Promise<void>> {
  const broker = cluster.broker(id);
  await cluster.killBroker(id);
  await untilCoordinated(cluster);
  return async () => {
    await broker.start();
    await untilCoordinated(cluster);
  };
}

/** Kills a broker and starts it again. */
export async function restartBroker(cluster: Cluster, id: number): Promise<void> {
  const start = await killBroker(cluster, id);
  await start();
}

/** Simulates a full disk on one broker, or on all if `id` is null. Returns a function that undoes it. */
export function fillDisk(cluster: Cluster, id: number | null): () => void {
  const set = (isFull: boolean): void => {
    for (const broker of id === null ? cluster.brokers : [cluster.broker(id)]) {
      broker.isDiskFull = isFull;
      broker.server?.checkFreeSpace();
    }
  };
  set(true);
  return () => set(false);
}
