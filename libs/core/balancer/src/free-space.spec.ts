import { runAtOnce } from '@milena/model';
import type { Plan } from './plan';
import { planBalance } from './plan-balance';
import { planDecommission } from './plan-decommission';
import { planReplicationFactor } from './plan-replication-factor';
import { requestOf, type TestBroker } from './testing/test-cluster';

/** A request for six partitions of 100 bytes, all on the same `replicas`. */
function request(brokers: readonly TestBroker[], replicas = [1]) {
  return requestOf({ brokers, topics: { t: Array.from({ length: 6 }, () => ({ replicas, bytes: 100 })) } });
}

/** The number of new replicas on each of the brokers. */
function gains({ moves }: Plan, ...brokerIds: number[]): number[] {
  return brokerIds.map((id) => moves.filter(({ from, to }) => to.includes(id) && !from.includes(id)).length);
}

describe('a decommission', () => {
  const leaving = { id: 1, state: 'decommissioning' } as const;

  it('gives the replicas that do not fit on one broker to another', () => {
    const plan = runAtOnce(planDecommission(request([leaving, { id: 2, spareBytes: 150 }, { id: 3 }])));
    expect([gains(plan, 2, 3), plan.obstacles]).toEqual([[1, 5], []]);
  });

  it('counts the free space of a machine once, and reports the replicas that fit nowhere', () => {
    const sharing = [2, 3].map((id) => ({ id, machine: 'a', spareBytes: 250 }));
    const plan = runAtOnce(planDecommission(request([leaving, ...sharing])));
    expect(gains(plan, 2, 3)).toEqual([1, 1]);
    expect(plan.obstacles).toEqual([
      'Cannot finish moving partition t-2 and 3 more: broker 2 has too little free space, and no other broker can take a replica.',
    ]);
  });

  it('waits for free space rather than give up a rack', () => {
    const brokers = [
      { ...leaving, rack: 'a' },
      { id: 2, rack: 'b' },
      { id: 3, rack: 'b' },
      { id: 4, rack: 'a', spareBytes: 0 },
    ];
    const { moves, obstacles } = runAtOnce(planDecommission(request(brokers, [1, 2])));
    expect([moves, obstacles]).toEqual([[], [expect.stringContaining('the replica belongs in its rack')]]);
  });
});

describe('a balance', () => {
  it('gives a broker only the replicas that fit, and warns of it', () => {
    const plan = runAtOnce(planBalance(request([{ id: 1 }, { id: 2, spareBytes: 150 }])));
    expect([gains(plan, 2), plan.obstacles]).toEqual([[1], [expect.stringContaining('Broker(s) 2 have too little')]]);
  });

  it('spreads no more replicas to another rack than fit there', () => {
    const brokers = [
      { id: 1, rack: 'a' },
      { id: 2, rack: 'a' },
      { id: 3, rack: 'b', spareBytes: 250 },
    ];
    expect(gains(runAtOnce(planBalance(request(brokers, [1, 2]))), 3)).toEqual([2]);
  });
});

test('a replication factor is not raised if the new replicas do not fit', () => {
  const planning = request([{ id: 1 }, { id: 2, spareBytes: 550 }]);
  const change = { topic: planning.image.topicByName('t')!, replicationFactor: 2, minInsyncReplicas: 1 };
  expect(runAtOnce(planReplicationFactor({ ...planning, ...change }))).toMatchObject({
    error: { message: expect.stringContaining('broker 2 has too little free space') },
  });
});
