import { isActiveBroker, type MetadataImage, type PartitionState } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import { configuredMinIsr } from '../configured';

/** The ISR that a leader proposes: only itself, because its followers lag, or all replicas, because they caught up. */
export type IsrTarget = 'alone' | 'all in sync';

/** One topic of an AlterPartition request, with one partition. */
export interface TopicProposal {
  readonly topicId: Uuid;
  readonly partitions: readonly [
    {
      readonly partition: number;
      readonly leaderEpoch: number;
      readonly partitionEpoch: number;
      readonly newIsr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
      readonly leaderRecoveryState: 'RECOVERED';
      readonly minInsyncReplicas: number;
    },
  ];
}

/**
 * Returns the ISR changes that a broker proposes for the partitions that it leads in `image`. Members carry their
 * broker epochs from the image, and ineligible ones are left out. A recovering leader reports RECOVERED.
 */
export function isrProposals(image: MetadataImage, leaderId: number, wish: IsrTarget): readonly TopicProposal[] {
  const proposals: TopicProposal[] = [];
  for (const { topic, partition, state } of image.hostedPartitions(leaderId, 'leader')) {
    const wanted = wish === 'alone' ? [leaderId] : state.replicas.filter((id) => isActiveBroker(image.broker(id)));
    if (!isChange(state, wanted)) continue;
    const newIsr = wanted.map((brokerId) => ({ brokerId, brokerEpoch: image.broker(brokerId)?.epoch ?? -1 }));
    const { leaderEpoch, partitionEpoch } = state;
    const what = { leaderEpoch, partitionEpoch, newIsr, leaderRecoveryState: 'RECOVERED' as const };
    const proposal = { partition, ...what, minInsyncReplicas: configuredMinIsr(image, topic.name) };
    proposals.push({ topicId: topic.id, partitions: [proposal] });
  }
  return proposals;
}

function isChange({ isr, leaderRecoveryState }: PartitionState, wanted: readonly number[]): boolean {
  if (leaderRecoveryState === 'RECOVERING') return true;
  return isr.length !== wanted.length || !wanted.every((id) => isr.includes(id));
}
