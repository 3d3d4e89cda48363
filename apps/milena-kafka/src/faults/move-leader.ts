import { alterPartitionReassignments, electLeaders } from '@milena/kafka-protocol';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess, TIMEOUT } from '../probes/send-direct-request';
import { untilCoordinated } from '../probes/groups';

/**
 * Moves a partition's leadership as an operator would: reassigns with the new leader first, then elects the preferred
 * leader. Resolves to the new leader's broker id.
 */
export async function moveLeader(
  cluster: Cluster,
  topic: string,
  { partition = 0, to }: { readonly partition?: number; readonly to?: number },
): Promise<number> {
  const leader = cluster.leaderOf({ topic, partition }).context.nodeId;
  if (to === leader) return to;
  const { replicas = [], isr = [] } = cluster.image().topicByName(topic)?.partition(partition) ?? {};
  const next = isr.find((id) => id !== leader && id === (to ?? id));
  const what = `move the leader of ${topic}-${partition}`;
  if (next === undefined) throw new Error(`cannot ${what}: no other matching broker is in the ISR [${isr.join(', ')}]`);
  const partitions = [{ partitionIndex: partition, replicas: [...new Set([next, ...replicas])] }];
  const ordered = await sendDirectRequest(cluster.anyServer, alterPartitionReassignments, {
    topics: [{ name: topic, partitions }],
    ...TIMEOUT,
  });
  requireSuccess(what, ordered.responses[0]?.partitions[0]);
  const elected = await sendDirectRequest(cluster.anyServer, electLeaders, {
    topicPartitions: [{ topic, partitions: [partition] }],
    ...TIMEOUT,
  });
  requireSuccess(what, elected.replicaElectionResults[0]?.partitionResult[0]);
  await untilCoordinated(cluster);
  return next;
}
