import { NO_NODE } from '@milena/model';
import type { MetadataImage } from '../metadata-image';
import type { PartitionState } from '../partition-state';

/** How an operator ends the wait of an offline partition. Shown in the controller's log and in cluster health. */
export const UNCLEAN_ELECTION_HINT =
  'to elect another replica and accept the loss of acknowledged records, run `milena topic elect-leader --unclean` ' +
  'or set unclean.leader.election.enable=true';

/**
 * The brokers that an offline partition waits for: its ISR, else its ELR, else its last known leader (KIP-966). One of
 * them is enough, if it returns with the log directory that holds the replica.
 */
export function awaitedBrokers({ isr, elr, lastKnownElr }: PartitionState): readonly number[] {
  if (isr.length > 0) return isr;
  return elr.length > 0 ? elr : lastKnownElr.slice(0, 1);
}

/** The number of offline partitions that wait for each broker, in order of broker id. */
export function offlinePartitionsByAwaitedBroker(image: MetadataImage): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  for (const { state } of image.hostedPartitions(NO_NODE, 'leader')) {
    for (const id of awaitedBrokers(state)) counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return new Map([...counts].sort(([left], [right]) => left - right));
}
