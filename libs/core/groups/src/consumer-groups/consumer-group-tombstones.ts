import type { ConsumerGroup, ConsumerGroupChange } from '@milena/group-metadata';

/**
 * Returns the tombstones that delete a consumer group. The epoch comes last, so that an interrupted deletion can be
 * retried.
 */
export function consumerGroupTombstones({
  members,
  positions,
  targets,
  patterns,
}: ConsumerGroup): readonly ConsumerGroupChange[] {
  const value = undefined;
  return [
    ...[...positions.keys()].map((memberId) => ({ type: 'ConsumerGroupCurrentMember', memberId, value }) as const),
    ...[...targets.keys()].map((memberId) => ({ type: 'ConsumerGroupTargetMember', memberId, value }) as const),
    ...[...members.keys()].map((memberId) => ({ type: 'ConsumerGroupMember', memberId, value }) as const),
    ...[...patterns.keys()].map((pattern) => ({ type: 'ConsumerGroupPattern', pattern, value }) as const),
    { type: 'ConsumerGroupTargetMetadata', value },
    { type: 'ConsumerGroupMetadata', value },
  ];
}
