import { callController } from '@milena/broker-lifecycle';
import { alterPartitionRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { Partition } from '@milena/replica-manager';

const CALL_TIMEOUT_MS = 5_000;

export interface ResignOptions {
  readonly config: { readonly nodeId: number };
  readonly principal: string;
  readonly brokerEpoch: () => number;
  readonly controllerChannel: ActiveControllerChannel;
}

/**
 * Requests that the controller elects another member of the ISR, if this broker leads the partition. Resolves to true if
 * it did. It first waits for the followers, because the next leader would truncate acks=1 records that it lacks.
 * The request proposes the committed ISR at its partition epoch, so it cannot undo a concurrent ISR change.
 */
export async function resignLeadership(options: ResignOptions, partition: Partition): Promise<boolean> {
  const { config, principal, brokerEpoch, controllerChannel } = options;
  const { leaderState, topicId, topicPartition, settings } = partition;
  if (leaderState === undefined || leaderState.isr.length < 2) return false;
  const { leaderEpoch, partitionEpoch } = leaderState;
  if (!(await partition.asLeader.prepareToResign())) return false;
  const proposal = {
    partition: topicPartition.partition,
    leaderEpoch,
    partitionEpoch,
    newIsr: leaderState.isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
    leaderRecoveryState: 'RECOVERED' as const,
    minInsyncReplicas: settings.minInsyncReplicas,
    resigns: true,
  };
  const topics = [{ topicId, partitions: [proposal] }];
  const request = { principal, brokerId: config.nodeId, brokerEpoch: brokerEpoch(), topics };
  const response = await callController(controllerChannel, alterPartitionRpc, request, CALL_TIMEOUT_MS);
  const result = response.ok ? response.value.topics[0]?.partitions[0]?.result : undefined;
  return result?.ok === false && result.error.code === 'NEW_LEADER_ELECTED';
}
