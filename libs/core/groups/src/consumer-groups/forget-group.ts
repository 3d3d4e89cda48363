import type { ConsumerGroup, ConsumerGroupChange } from '@milena/group-metadata';

/** What forgets a whole group; its epoch comes last, so that a deletion cut short can be made again. */
export function forgettingOf({ members, positions, targets, patterns }: ConsumerGroup): readonly ConsumerGroupChange[] {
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
