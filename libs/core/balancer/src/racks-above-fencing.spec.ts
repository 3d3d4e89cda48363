import fc from 'fast-check';
import { runAtOnce } from '@milena/model';
import type { Move } from './plan';
import { planBalance } from './plan-balance';
import { planDecommission } from './plan-decommission';
import { planReplicationFactor } from './plan-replication-factor';
import { requestOf, type TestBroker, type TestCluster } from './testing/test-cluster';

/** Clusters with one topic, in which any broker but a leader may be fenced or decommissioning. */
const clusters = fc
  .array(
    fc.record({
      rack: fc.constantFrom('a', 'b', 'c'),
      state: fc.constantFrom(...([undefined, undefined, undefined, 'fenced', 'fenced', 'decommissioning'] as const)),
    }),
    { minLength: 4, maxLength: 8 },
  )
  .chain((states) => {
    const brokers = states.map((state, id) => ({ ...state, id }));
    const ids = brokers.map(({ id }) => id);
    const partition = fc
      .shuffledSubarray(ids, { minLength: 3, maxLength: 3 })
      .map((replicas) => ({ replicas, isr: replicas.filter((id) => brokers[id]!.state !== 'fenced') }));
    return fc.array(partition, { minLength: 1, maxLength: 4 }).map((orders) => ({ brokers, topics: { orders } }));
  });

const racksOf = (brokers: readonly TestBroker[]) =>
  new Set(brokers.filter(({ state }) => state !== 'decommissioning').map(({ rack }) => rack)).size;
const racksOfIds = ({ brokers }: TestCluster, ids: readonly number[]) => racksOf(ids.map((id) => brokers[id]!));

/** The fewest racks that a move may end in: those it had, and another for each further replica while there are any. */
function racksDue(cluster: TestCluster, { from, to }: Move): number {
  const staying = from.filter((id) => cluster.brokers[id]!.state !== 'decommissioning');
  const added = Math.max(0, to.length - staying.length);
  return Math.min(racksOfIds(cluster, from) + added, racksOf(cluster.brokers), to.length);
}

function resize(cluster: TestCluster, replicationFactor: number) {
  const request = requestOf(cluster);
  const topic = request.image.topicByName('orders')!;
  return runAtOnce(planReplicationFactor({ ...request, topic, replicationFactor, minInsyncReplicas: 1 }));
}

function withoutDecommissions(cluster: TestCluster): TestCluster {
  const brokers = cluster.brokers.map((each) => ({ ...each, state: each.state === 'fenced' ? each.state : undefined }));
  return { ...cluster, brokers };
}

describe('a fenced broker never costs a partition a rack', () => {
  it.each([
    ['a balance', planBalance],
    ['a decommission', planDecommission],
  ])('in %s', (_, planner) => {
    fc.assert(
      fc.property(clusters, (cluster) => {
        for (const move of runAtOnce(planner(requestOf(cluster))).moves) {
          expect(racksOfIds(cluster, move.to)).toBeGreaterThanOrEqual(racksDue(cluster, move));
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it.each([2, 4])('in a change of the replication factor from 3 to %i', (factor) => {
    fc.assert(
      fc.property(clusters.map(withoutDecommissions), (cluster) => {
        const plan = resize(cluster, factor);
        for (const move of plan.ok ? plan.value.moves : []) {
          expect(racksOfIds(cluster, move.to)).toBeGreaterThanOrEqual(racksDue(cluster, move));
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it('and a lower replication factor is rejected if it would keep a replica that cannot catch up', () => {
    const brokers: TestBroker[] = [
      { id: 0, rack: 'a' },
      { id: 1, rack: 'a' },
      { id: 2, rack: 'b', state: 'fenced' },
    ];
    expect(resize({ brokers, topics: { orders: [{ replicas: [0, 1, 2], isr: [0, 1] }] } }, 2)).toMatchObject({
      error: { code: 'BROKER_NOT_AVAILABLE', message: expect.stringContaining('broker 2 is fenced') },
    });
  });
});
