import type { PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';
import { assertPartitionChange } from './assert-partition-change';

const before: PartitionState = {
  replicas: [1, 2, 3, 4],
  directories: [ZERO_UUID, ZERO_UUID, ZERO_UUID, ZERO_UUID],
  isr: [1, 2, 4],
  elr: [],
  lastKnownElr: [],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 5,
  partitionEpoch: 9,
  leaderRecoveryState: 'RECOVERED',
};

function asserting(change: Partial<PartitionChangeRecord>, uncleanAllowed: boolean, state = before): () => void {
  const rules = { uncleanAllowed, isActive: (id: number) => id !== 4 };
  const record = { type: 'PartitionChangeRecord' as const, topicId: ZERO_UUID, partitionId: 0, ...change };
  return () => assertPartitionChange({ before: state, rules }, record);
}

test.each<[Partial<PartitionChangeRecord>, string]>([
  [{ elr: [2] }, 'outside the ISR'],
  [{ replicas: [1, 3, 4], isr: [1], elr: [2], leader: 1 }, 'consist of replicas'],
  [{ elr: [3] }, 'may join the ELR'],
  [{ replicas: [1, 2, 4] }, 'new leader epoch'],
  [{ leader: 2, leaderEpoch: 5 }, 'new leader epoch'],
  [{ leader: 4 }, 'active broker'],
  [{ leader: 3, isr: [3], leaderRecoveryState: 'RECOVERING' }, 'configured or requested'],
])('the change %j stops the controller', (change, message) => {
  expect(asserting(change, false)).toThrow(message);
});

test('a permitted unclean election must be marked', () => {
  expect(asserting({ leader: 3, isr: [3] }, true)).toThrow('RECOVERING');
  expect(asserting({ leader: 3, isr: [3], leaderRecoveryState: 'RECOVERING' }, true)).not.toThrow();
});

test('a change that elects no leader does not stop the controller if the current leader is inactive', () => {
  expect(asserting({ isr: [1, 4] }, false, { ...before, leader: 4 })).not.toThrow();
});
