import type { Cluster } from '../cluster/cluster';
import { untilCoordinated } from '../probes/groups';

/** Resolves, when the others have taken over, to what starts it again. */
export async function killBroker(cluster: Cluster, id: number): Promise<() => Promise<void>> {
  const broker = cluster.broker(id);
  await broker.kill();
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

/** Of one broker or all; gives what makes room again. */
export function fillDisk(cluster: Cluster, id: number | null): () => void {
  const set = (isFull: boolean): void => {
    for (const broker of id === null ? cluster.brokers : [cluster.broker(id)]) {
      broker.isDiskFull = isFull;
      broker.server?.lookAtDisks();
    }
  };
  set(true);
  return () => set(false);
}
