import { runAtOnce } from '@milena/model';
import { planReplicationFactor } from './plan-replication-factor';
import { requestOf, type TestPartition } from './testing/test-cluster';

const brokers = [...'abab'].map((rack, index) => ({ id: index + 1, rack }));

/** The target replicas of the moves, or the error. */
function change(replicationFactor: number, orders: TestPartition[], minInsyncReplicas = 1) {
  const request = requestOf({ brokers: [...brokers, { id: 5, rack: 'c', state: 'cordoned' }], topics: { orders } });
  const topic = request.image.topicByName('orders')!;
  const plan = runAtOnce(planReplicationFactor({ ...request, topic, replicationFactor, minInsyncReplicas }));
  return plan.ok ? plan.value.moves.map(({ to }) => to) : `${plan.error.code}: ${plan.error.message}`;
}

describe('planReplicationFactor', () => {
  it('adds replicas evenly in the other rack, and skips partitions that have enough', () => {
    expect(change(2, [{ replicas: [1] }, { replicas: [1] }, { replicas: [3, 1] }], 3)).toEqual([
      [1, 2],
      [1, 4],
    ]);
  });

  it('removes a replica outside the ISR first, unless that costs a rack', () => {
    expect(change(3, [{ replicas: [1, 2, 3, 4], isr: [1, 3, 4] }])).toEqual([[1, 3, 4]]);
    expect(change(2, [{ replicas: [1, 2, 3], isr: [1, 3] }])).toEqual([[1, 2]]);
  });

  it('keeps the leader and both racks', () => {
    expect(change(2, [{ replicas: [1, 2, 3], leader: 3 }])).toEqual([[2, 3]]);
    expect(change(1, [{ replicas: [1, 2, 3], leader: 3 }])).toEqual([[3]]);
  });

  it.each([
    [1, {}, /^INVALID_REPLICATION_FACTOR: .* 'orders' to 1: min.insync.replicas is 2/],
    [0, {}, /between 1 and the number of brokers, 5/],
    [5, {}, /too few brokers are neither cordoned/],
    [3, { leader: -1 }, /^LEADER_NOT_AVAILABLE/],
    [3, { isr: [1], addingReplicas: [2] }, /^REASSIGNMENT_IN_PROGRESS/],
  ])('rejects the factor %d for the partition %j', (factor, state, error) => {
    expect(change(factor, [{ replicas: [1, 2], ...state }], 2)).toMatch(error);
  });
});
