import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import type { Offset } from '@milena/model';
import type { Partition } from '../partition/partition';
import type { ConsumerLocation } from './fetch-request';

/**
 * Kafka's RackAwareReplicaSelector (KIP-392). Returns the follower that a consumer should read from: the one with the
 * longest log among the in-sync replicas in the consumer's rack that have `fetchOffset` and the consumer's listener.
 * Returns undefined if there is none, if the leader is in that rack, or if this broker is not the leader.
 */
export function preferredReadReplica(
  image: MetadataImage,
  { leaderState, leader, catchUpOffset }: Partition,
  { rack, listenerName, fetchOffset }: ConsumerLocation & { readonly fetchOffset: Offset },
): number | undefined {
  if (leaderState === undefined || image.broker(leader.leaderId)?.rack === rack) return undefined;
  // A follower would present the new leader's lagging high watermark as the end of the partition.
  if (catchUpOffset !== undefined) return undefined;
  const candidates = leaderState.isr.flatMap((id) => {
    const broker = image.broker(id);
    const follower = leaderState.follower(id);
    if (broker?.rack !== rack || !isActiveBroker(broker) || follower?.canServe(fetchOffset) !== true) return [];
    return broker.listeners.some(({ name }) => name === listenerName) ? [follower] : [];
  });
  return candidates.sort((left, right) => right.logEndOffset - left.logEndOffset)[0]?.replicaId;
}
