import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';

/**
 * Sends GetReplicationConfig through `send` to all active brokers of the image in parallel, and returns the
 * `min.insync.replicas` of each one that is ready, by broker id. A broker that is too old to report its readiness counts as
 * ready if it responds.
 */
export async function readyBrokers(
  image: MetadataImage,
  send: (
    brokerId: number,
  ) => Promise<Result<{ readonly isReady?: boolean | undefined; readonly minInsyncReplicas: number }>>,
): Promise<ReadonlyMap<number, number>> {
  const ready = new Map<number, number>();
  const query = async ({ id }: { readonly id: number }): Promise<void> => {
    const response = await send(id);
    if (response.ok && response.value.isReady !== false) ready.set(id, response.value.minInsyncReplicas);
  };
  await Promise.all(image.brokers().filter(isActiveBroker).map(query));
  return ready;
}
