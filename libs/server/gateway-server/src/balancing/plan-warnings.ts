import type { Move } from '@milena/balancer';
import { minInsyncReplicasOf, targetReplicas } from '@milena/controller';
import { isBalanceActive, type MetadataImage } from '@milena/metadata';

/** Maximum number of topics that a warning names. */
const TOPICS_NAMED_MAX = 5;

/** Sentences about what the moves of a plan would run into, besides the obstacles that the planner reports. */
export function planWarnings(image: MetadataImage, moves: readonly Move[]): string[] {
  const { balance } = image;
  const what = balance?.reason === 'DECOMMISSION' ? 'A decommission' : 'Another balance';
  const busy = isBalanceActive(balance) ? [`${what} is in progress. No plan can be executed until it has ended.`] : [];
  const copied = moves.filter(({ from, to }) => to.some((id) => !from.includes(id)));
  return [...busy, ...minIsrWarnings(image, copied)];
}

/** Sentences about how the moves that empty some brokers will affect clients. */
export function decommissionWarnings(image: MetadataImage, brokerIds: readonly number[]): string[] {
  const hosted = brokerIds.flatMap((id) => [...image.hostedPartitions(id)]);
  const copied = hosted.map(({ topic, state }) => ({ topic: topic.name, from: targetReplicas(state) }));
  return minIsrWarnings(image, copied);
}

/**
 * As in Kafka, min.insync.replicas is capped at the number of replicas, and a replica that is being added counts. A
 * partition with fewer replicas than that config therefore rejects `acks=all` until the new replica is in sync.
 */
function minIsrWarnings(image: MetadataImage, copied: readonly Pick<Move, 'topic' | 'from'>[]): string[] {
  const topics = new Set<string>();
  for (const { topic, from } of copied) {
    if (topics.has(topic)) continue;
    // With ELR, the default, the metadata has the value. Without ELR, a value in the brokers' files is not seen here.
    if (from.length < minInsyncReplicasOf(image, topic, { minInsyncReplicas: 1 })) topics.add(topic);
  }
  if (topics.size === 0) return [];
  const others = topics.size > TOPICS_NAMED_MAX ? ` and ${topics.size - TOPICS_NAMED_MAX} more` : '';
  const names = `${[...topics].slice(0, TOPICS_NAMED_MAX).join(', ')}${others}`;
  return [
    `Topic(s) ${names} have fewer replicas than min.insync.replicas, so producers with acks=all are rejected while ` +
      'a partition is copied. To avoid that, lower min.insync.replicas of these topics.',
  ];
}
