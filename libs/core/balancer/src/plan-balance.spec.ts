import fc from 'fast-check';
import { runAtOnce } from '@milena/model';
import { planBalance } from './plan-balance';
import {
  afterPlan,
  copiedReplicas,
  requestOf,
  type TestBroker,
  type TestCluster,
  type TestPartition,
} from './testing/test-cluster';

declare const FUZZ_RUNS: number;

const GIB = 2 ** 30;
const plan = (cluster: TestCluster) => runAtOnce(planBalance(requestOf(cluster)));
const balanced = (cluster: TestCluster) => afterPlan(cluster, plan(cluster));
const brokers = (count: number): TestBroker[] => Array.from({ length: count }, (_, index) => ({ id: index + 1 }));
const spread = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts);
const all = ({ topics }: TestCluster) => Object.values(topics).flat();
const countsOf = (partitions: readonly TestPartition[], among: readonly TestBroker[]) =>
  among.map(({ id }) => partitions.filter(({ replicas }) => replicas.includes(id)).length);

/** Partitions whose replicas rotate over brokers 1 to `over`. */
function striped(count: number, factor: number, over: number): TestPartition[] {
  return Array.from({ length: count }, (_, index) => ({
    replicas: Array.from({ length: factor }, (_, position) => ((index + position) % over) + 1),
  }));
}

/** Clusters with random replicas and sizes. */
function clusters(someBrokers: fc.Arbitrary<TestBroker[]>): fc.Arbitrary<TestCluster> {
  return someBrokers.chain((brokers) => {
    const ids = brokers.map(({ id }) => id);
    const topic = fc
      .tuple(fc.integer({ min: 1, max: Math.min(4, ids.length) }), fc.nat(ids.length))
      .chain(([factor, used]) => {
        const replicas = fc.shuffledSubarray(ids.slice(0, Math.max(factor, used)), {
          minLength: factor,
          maxLength: factor,
        });
        const bytes = fc.nat(40).map((root) => root * root * GIB);
        return fc.array(fc.record({ replicas, bytes }), { minLength: 1, maxLength: 20, size: 'max' });
      });
    return fc
      .array(topic, { minLength: 1, maxLength: 8 })
      .map((topics) => ({ brokers, topics: Object.fromEntries(topics.map((each, index) => [`t${index}`, each])) }));
  });
}

const numbered = (each: fc.Arbitrary<Omit<TestBroker, 'id'>>) =>
  fc
    .array(each, { minLength: 2, maxLength: 9 })
    .map((list) => list.map((broker, index) => ({ ...broker, id: index + 1 })));
const rack = fc.constantFrom('a', 'b', 'c', 'd');
const state = fc.constantFrom(
  ...([undefined, undefined, undefined, undefined, 'fenced', 'cordoned', 'maintenance', 'decommissioning'] as const),
);
const withRacks = clusters(numbered(fc.record({ rack })));
const anyCluster = clusters(numbered(fc.record({ rack, state })));
const equalRacks = clusters(
  fc
    .tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 4 }))
    .map(([racks, size]) => brokers(racks * size).map(({ id }) => ({ id, rack: `r${id % racks}` }))),
);
const holds = (arbitrary: fc.Arbitrary<TestCluster>, check: (cluster: TestCluster) => void) =>
  fc.assert(fc.property(arbitrary, check), { numRuns: Math.ceil(FUZZ_RUNS / 25) });

describe('planBalance on random clusters', () => {
  it('keeps replication factors, and adds replicas only on open brokers', () =>
    holds(anyCluster, (cluster) => {
      const stateOf = (id: number) => cluster.brokers[id - 1]!.state;
      for (const { from, to } of plan(cluster).moves) {
        expect(new Set(to).size).toBe(from.length);
        expect(to.filter((id) => !from.includes(id) && stateOf(id) !== undefined)).toEqual([]);
        expect(
          from.filter((id) => !to.includes(id) && (stateOf(id) ?? 'decommissioning') !== 'decommissioning'),
        ).toEqual([]);
      }
    }));

  it('empties decommissioning brokers or names an obstacle', () =>
    holds(anyCluster, (cluster) => {
      const leaving = cluster.brokers.filter(({ state }) => state === 'decommissioning');
      const isStuck = plan(cluster).obstacles.some((text) => text.startsWith('Cannot finish'));
      expect(isStuck || countsOf(all(balanced(cluster)), leaving).every((count) => count === 0)).toBe(true);
    }));

  it('is deterministic, and proposes nothing the second time', () =>
    holds(anyCluster, (cluster) => {
      expect(plan(cluster)).toEqual(plan(cluster));
      expect(plan(balanced(cluster)).moves).toEqual([]);
    }));

  it('proposes nothing after a balance when the sizes change by 1 %', () =>
    holds(withRacks, (cluster) => {
      // A plan that copies nothing has not applied the tighter tolerance.
      fc.pre(copiedReplicas(plan(cluster)) > 0);
      const grown = Object.entries(balanced(cluster).topics).map(([name, partitions]) => [
        name,
        partitions.map((each, index) => ({ ...each, bytes: Math.round(each.bytes! * (index % 2 === 0 ? 1.01 : 1)) })),
      ]);
      expect(plan({ ...cluster, topics: Object.fromEntries(grown) }).moves).toEqual([]);
    }));

  it('spreads every partition over as many racks as possible', () =>
    holds(withRacks, (cluster) => {
      const racks = new Set(cluster.brokers.map(({ rack }) => rack)).size;
      for (const { replicas } of all(balanced(cluster))) {
        expect(new Set(replicas.map((id) => cluster.brokers[id - 1]!.rack)).size).toBe(
          Math.min(racks, replicas.length),
        );
      }
    }));

  it('brings topics and totals within one inside each rack, if racks differ in size', () =>
    holds(withRacks, (cluster) => {
      const after = balanced(cluster);
      for (const { rack } of cluster.brokers) {
        const inRack = cluster.brokers.filter((broker) => broker.rack === rack);
        for (const partitions of [all(after), ...Object.values(after.topics)]) {
          expect(spread(countsOf(partitions, inRack))).toBeLessThanOrEqual(1);
        }
      }
    }));

  it('brings topics and totals within one, if racks have the same size', () =>
    holds(equalRacks, (cluster) => {
      const after = balanced(cluster);
      for (const partitions of [all(after), ...Object.values(after.topics)]) {
        expect(spread(countsOf(partitions, cluster.brokers))).toBeLessThanOrEqual(1);
      }
    }));
});

describe('planBalance', () => {
  it('copies the minimum when a cluster grows from 3 to 5 brokers, and evens out the leaders', () => {
    const found = plan({ brokers: brokers(5), topics: { a: striped(30, 3, 3), b: striped(10, 2, 3) } });
    expect(copiedReplicas(found)).toBe(2 * (18 + 4));
    expect(found.brokers.map(({ after }) => [after.replicas, after.leaders])).toEqual(Array(5).fill([22, 8]));
  });

  it('passes a leadership along a chain of brokers, and copies nothing for it', () => {
    // Broker 1 leads two partitions and broker 3 none, but they have no partition in common.
    const partitions = [
      [1, 2],
      [1, 2],
      [2, 3],
    ].map((replicas) => ({ replicas }));
    const racks = brokers(3).map(({ id }) => ({ id, rack: id === 2 ? 'b' : 'a' }));
    const found = plan({ brokers: racks, topics: { a: partitions } });
    expect(found.brokers.map(({ after }) => after.leaders)).toEqual([1, 1, 1]);
    expect(copiedReplicas(found)).toBe(0);
  });

  it('swaps large replicas for small ones, but not for a difference below 1 GiB', () => {
    const cluster = (large: number) => ({
      brokers: brokers(2),
      topics: { a: striped(4, 1, 2).map((each, index) => ({ ...each, bytes: index % 2 === 0 ? large : 0 })) },
    });
    expect(plan(cluster(10 * GIB)).brokers.map(({ after }) => after)).toEqual(
      Array(2).fill({ replicas: 2, leaders: 2, bytes: 10 * GIB }),
    );
    expect(plan(cluster(0.4 * GIB)).moves).toEqual([]);
  });

  it('leaves alone partitions that are offline, are being reassigned or have a fenced replica', () => {
    const pinned = [
      { replicas: [1], leader: -1 },
      { replicas: [1, 2], addingReplicas: [1], removingReplicas: [2], isr: [2] },
      { replicas: [1, 3] },
    ];
    const found = plan({ brokers: [...brokers(2), { id: 3, state: 'fenced' }], topics: { a: pinned } });
    expect(found.moves).toEqual([]);
    expect(found.obstacles).toEqual([
      expect.stringContaining('Broker 3 is fenced'),
      expect.stringContaining('1 partition(s) are offline'),
      expect.stringContaining('1 partition(s) are being reassigned'),
    ]);
  });

  it('reports offline partitions when all brokers are active, instead of an empty plan that looks balanced', () => {
    const offline = striped(6, 3, 3).map((partition) => ({ ...partition, isr: [], leader: -1 }));
    const { moves, obstacles } = plan({ brokers: brokers(5), topics: { a: offline } });
    expect(moves).toEqual([]);
    expect(obstacles).toEqual(['6 partition(s) are offline: they are not balanced until they have a leader.']);
  });

  it('replaces the replicas of an unregistered broker', () => {
    const { moves } = plan({ brokers: brokers(2), topics: { a: [{ replicas: [1, 9], isr: [1], bytes: 7 }] } });
    expect(moves).toMatchObject([{ topic: 'a', partition: 0, from: [1, 9], to: [1, 2], bytes: 7 }]);
  });

  it('yields during a large plan', () => {
    const steps = [...planBalance(requestOf({ brokers: brokers(5), topics: { a: striped(10_000, 3, 3) } }))];
    expect(steps.length).toBeGreaterThan(20);
  });
});
