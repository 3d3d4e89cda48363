import { NO_NODE, ZERO_UUID } from '@milena/model';
import { hasDirectory, isActiveBroker } from '../broker-registration';
import type { MetadataImage } from '../metadata-image';
import type { PartitionState } from '../partition-state';

/** How an operator ends the wait of an offline partition. Shown in the controller's log and in cluster health. */
export const UNCLEAN_ELECTION_HINT =
  'to elect another replica and accept the loss of acknowledged records, run `milena topic elect-leader --unclean` ' +
  'or set unclean.leader.election.enable=true';

/**
 * The brokers that an offline partition waits for. One member of its ISR, else of its ELR, is enough (KIP-966). When both are
 * empty, the partition waits for every replica that is not online, because any of them may have records that the others lost.
 */
export function awaitedBrokers(image: MetadataImage, state: PartitionState): readonly number[] {
  const { isr, elr, replicas, directories } = state;
  if (isr.length > 0) return isr;
  if (elr.length > 0) return elr;
  return replicas.filter((id, index) => {
    const broker = image.broker(id);
    return !isActiveBroker(broker) || !hasDirectory(broker, directories[index] ?? ZERO_UUID);
  });
}

/** Why an offline partition cannot be copied, and what an operator can do, as a clause about the partition. */
export function offlineObstacle(image: MetadataImage, state: PartitionState): string {
  const awaited = awaitedBrokers(image, state);
  if (awaited.length === 0) return 'is offline until the controller elects a leader';
  return (
    `is offline and waits for broker(s) ${awaited.join()}; start them with their log directories, ` +
    'or give up records with `milena topic elect-leader --unclean` or by deleting the topic'
  );
}

/** The number of offline partitions that wait for each broker, in order of broker id. */
export function offlinePartitionsByAwaitedBroker(image: MetadataImage): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  for (const { state } of image.hostedPartitions(NO_NODE, 'leader')) {
    for (const id of awaitedBrokers(image, state)) counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return new Map([...counts].sort(([left], [right]) => left - right));
}
