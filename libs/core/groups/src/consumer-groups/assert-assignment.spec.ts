import { INITIAL_ASSIGNMENT, NEW_GROUP, replayConsumerGroup, type CurrentAssignment } from '@milena/group-metadata';
import { ZERO_UUID } from '@milena/model';
import { assertDisjoint, assertReconciled } from './assert-assignment';

const owning = (partition: number) => new Map([[ZERO_UUID, new Map([[partition, 1]])]]);
const group = replayConsumerGroup(
  { ...NEW_GROUP, epoch: 3, assignmentEpoch: 3 },
  {
    type: 'ConsumerGroupCurrentMember',
    memberId: 'a',
    value: { ...INITIAL_ASSIGNMENT, epoch: 2, revoking: owning(0) },
  },
);

test.each<[string, Partial<CurrentAssignment>]>([
  ['only to the assignment epoch', { epoch: 2 }],
  ['before its epoch changes', { epoch: 3, revoking: owning(1) }],
  ['another member owns', { epoch: 3, assigned: owning(0) }],
])('a wrong step of a member stops the coordinator: %s', (message, next) => {
  expect(() => assertReconciled({ groupId: 'g', group }, 'b', { ...INITIAL_ASSIGNMENT, ...next })).toThrow(message);
});

test('a target assignment that has a partition twice stops the coordinator', () => {
  const partitions = new Map([[ZERO_UUID, new Set([0])]]);
  const assignment = new Map(['a', 'b'].map((memberId) => [memberId, partitions]));
  expect(() => assertDisjoint('g', assignment)).toThrow('one member only');
});
