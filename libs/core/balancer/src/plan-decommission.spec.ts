import { runAtOnce } from '@milena/model';
import { decommissionObstacle, planDecommission } from './plan-decommission';
import { copiedReplicas, requestOf, type TestBroker, type TestPartition } from './testing/test-cluster';

const leaving: TestBroker = { id: 9, rack: 'c', state: 'decommissioning' };
const request = (brokers: TestBroker[], ...orders: TestPartition[]) =>
  requestOf({ brokers: [...brokers, leaving], topics: { orders } });
const plan = (...cluster: Parameters<typeof request>) => runAtOnce(planDecommission(request(...cluster)));
const a1 = { id: 1, rack: 'a' };
const b2 = { id: 2, rack: 'b' };
const a3 = { id: 3, rack: 'a' };

describe('planDecommission', () => {
  it('moves only the replicas of the decommissioning broker, to the emptiest brokers', () => {
    const found = plan([{ id: 1 }, { id: 2 }, { id: 3 }], ...[1, 1, 1, 1, 9, 9].map((id) => ({ replicas: [id] })));
    expect(copiedReplicas(found)).toBe(2);
    expect(found.brokers.map(({ after }) => after.replicas)).toEqual([4, 1, 1, 0]);
  });

  it('prefers a free rack to an empty broker', () => {
    expect(plan([a1, b2, a3], { replicas: [1, 9] }, { replicas: [2] }).moves).toMatchObject([{ to: [1, 2] }]);
  });

  it.each(['fenced', 'maintenance'] as const)('waits for a %s broker rather than lose a rack', (state) => {
    const { moves, obstacles } = plan([a1, { ...b2, state }, a3], { replicas: [1, 9] }, { replicas: [3, 9] });
    expect(moves).toEqual([]);
    expect(obstacles).toEqual([expect.stringMatching(/orders-0 and 1 more: broker 2 is .* belongs in its rack/)]);
  });

  it('does not wait for a fenced broker that keeps its replica', () => {
    const found = plan([a1, { ...b2, state: 'fenced' }], { replicas: [9, 2], isr: [9] });
    expect(found).toMatchObject({ moves: [{ to: [1, 2] }], obstacles: [] });
  });

  it('reports a partition without a leader', () => {
    const { moves, obstacles } = plan([a1], { replicas: [9], leader: -1 });
    expect(moves).toEqual([]);
    expect(obstacles).toEqual([expect.stringContaining('orders-0: it is offline and waits for broker(s) 9;')]);
  });

  it('redirects a reassignment to the broker, and leaves one that goes away from it', () => {
    const towards = { replicas: [9, 1], isr: [1], addingReplicas: [9], removingReplicas: [1] };
    const away = { replicas: [1, 9], isr: [9], addingReplicas: [1], removingReplicas: [9] };
    expect(plan([a1, b2], towards, away).moves).toMatchObject([{ partition: 0, from: [9], to: [2] }]);
  });
});

describe('decommissionObstacle', () => {
  it('names a partition that has more replicas than brokers would remain', () => {
    const obstacle = decommissionObstacle(request([a1, { ...b2, state: 'cordoned' }], { replicas: [1, 9] }));
    expect(obstacle).toMatch(/^Partition orders-0 has 2 replica\(s\), but only 1 broker\(s\) would remain/);
  });

  it('counts fenced brokers, and cordoned brokers that have a replica already', () => {
    expect(
      decommissionObstacle(
        request(
          [
            { ...a1, state: 'fenced' },
            { ...b2, state: 'cordoned' },
          ],
          { replicas: [2, 9] },
        ),
      ),
    ).toBeUndefined();
  });
});
