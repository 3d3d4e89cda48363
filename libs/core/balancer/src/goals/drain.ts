import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { chooseBrokers } from '../choose-broker';
import { assign, isLeaving, type Broker, type Layout, type Partition } from '../layout';
import type { Steps } from '../steps';

/**
 * Replaces the replicas on decommissioning and unregistered brokers, in the partitions that have a replica for which
 * `selects` is true. Returns one sentence for each reason why partitions cannot be moved now.
 */
export function* drain(layout: Layout, image: MetadataImage, selects: (replica: Broker) => boolean): Steps<string[]> {
  const stuck = new Map<string, { readonly first: Partition; count: number }>();
  for (const { partitions } of layout.topics) {
    for (const partition of partitions) {
      if (layout.budget.endsStep(1)) yield;
      if (!partition.replicas.some(selects)) continue;
      const reason = replaceLeaving(layout, partition) ?? awaitedReplica(image, partition);
      partition.pinned = reason !== undefined;
      if (reason === undefined) continue;
      const entry = stuck.get(reason) ?? { first: partition, count: 0 };
      entry.count++;
      stuck.set(reason, entry);
    }
  }
  return [...stuck].map(([reason, { first, count }]) => {
    const others = count === 1 ? '' : ` and ${count - 1} more`;
    return `Cannot finish moving partition ${first.topic.image.name}-${first.index}${others}: ${reason}.`;
  });
}

/** Replaces all leaving replicas of the partition, or none. Returns the reason if none. */
function replaceLeaving(layout: Layout, partition: Partition): string | undefined {
  const { topic, replicas, index } = partition;
  if (topic.image.partition(index)?.leader === NO_NODE) return 'there is no leader to copy from';
  const staying = replicas.filter((replica) => !isLeaving(replica));
  const chosen = chooseBrokers(layout, topic, staying, replicas.length - staying.length);
  if (!chosen.ok) return chosen.error.message;
  assign(
    partition,
    replicas.map((replica) => (isLeaving(replica) ? (chosen.value.shift() ?? replica) : replica)),
  );
  return undefined;
}

/** The move of such a partition is planned, because it copies the data. It completes when the broker is back. */
function awaitedReplica(image: MetadataImage, { replicas }: Partition): string | undefined {
  const down = replicas.find(({ id, state }) => state !== 'open' && !isActiveBroker(image.broker(id)));
  return down && `the replica on broker ${down.id} must be in sync, and that broker is fenced or shutting down`;
}
