import type { ReadyBrokers } from '@milena/controller';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { ReplicationConfig } from './get-replication-config-rpc';

/**
 * Sends GetReplicationConfig through `send` to all active brokers of the image in parallel, and returns those that
 * respond that they are ready. A broker that is too old to report its readiness counts as ready if it responds.
 */
export async function readyBrokers(
  image: MetadataImage,
  send: (brokerId: number) => Promise<Result<ReplicationConfig>>,
): Promise<ReadyBrokers> {
  const ready = new Map<number, number>();
  const query = async ({ id }: { readonly id: number }): Promise<void> => {
    const response = await send(id);
    if (response.ok && response.value.isReady !== false) ready.set(id, response.value.minInsyncReplicas);
  };
  await Promise.all(image.brokers().filter(isActiveBroker).map(query));
  return ready;
}
