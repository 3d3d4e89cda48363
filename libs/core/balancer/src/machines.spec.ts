// Machines as failure domains, in all planners.
import fc from 'fast-check';
import { runAtOnce } from '@milena/model';
import type { Plan } from './plan';
import { planBalance } from './plan-balance';
import { decommissionObstacle, planDecommission } from './plan-decommission';
import { planReplicationFactor } from './plan-replication-factor';
import { afterPlan, requestOf, type TestBroker, type TestCluster } from './testing/test-cluster';

declare const FUZZ_RUNS: number;

const GIB = 2 ** 30;
const balance = (cluster: TestCluster) => runAtOnce(planBalance(requestOf(cluster)));
const decommission = (cluster: TestCluster) => runAtOnce(planDecommission(requestOf(cluster)));

function resize(cluster: TestCluster, replicationFactor: number) {
  const request = requestOf(cluster);
  const topic = request.image.topicByName('orders')!;
  return runAtOnce(planReplicationFactor({ ...request, topic, replicationFactor, minInsyncReplicas: 1 }));
}

/** A cluster whose broker 12 is the second broker of machine 1. */
function clusterOf(
  ids: readonly number[],
  replicas: readonly number[][],
  states: Record<number, TestBroker['state']> = {},
) {
  const brokers = ids.map((id) => ({ id, machine: `m${Math.floor(id / 10)}`, state: states[id] }));
  return { brokers, topics: { orders: replicas.map((each) => ({ replicas: each })) } };
}

const machinesOf = (brokers: readonly TestBroker[]) => new Set(brokers.map(({ id, machine }) => machine ?? id)).size;
const spanned = ({ brokers }: TestCluster, ids: readonly number[]) => machinesOf(ids.map((id) => brokers[id]!));
const doubled = (cluster: TestCluster, ids: readonly number[]) => ids.length - spanned(cluster, ids);

/** Machines of different sizes in up to three racks, with brokers in these states and replicas anywhere. */
function clusters(states: readonly TestBroker['state'][]): fc.Arbitrary<TestCluster> {
  const machine = fc.record({
    rack: fc.constantFrom('a', 'b', 'c'),
    states: fc.array(fc.constantFrom(...states), { minLength: 1, maxLength: 4 }),
  });
  return fc
    .array(machine, { minLength: 1, maxLength: 5 })
    .map((machines) =>
      machines
        .flatMap(({ rack, states }, index) =>
          states.map((state) => ({ rack, state, machine: states.length > 1 ? `m${index}` : undefined })),
        )
        .map((broker, id) => ({ ...broker, id })),
    )
    .chain((brokers) => {
      const ids = brokers.map(({ id }) => id);
      const topic = fc.integer({ min: 1, max: Math.min(4, ids.length) }).chain((factor) => {
        const replicas = fc.shuffledSubarray(ids, { minLength: factor, maxLength: factor });
        const bytes = fc.nat(20).map((root) => root * root * GIB);
        return fc.array(fc.record({ replicas, bytes }), { minLength: 1, maxLength: 10 });
      });
      const topics = fc.record({ orders: topic, payments: topic });
      return fc.record({ brokers: fc.constant(brokers), topics, allowsSharedMachines: fc.boolean() });
    });
}

const allOpen = clusters([undefined]);
const anyCluster = clusters([undefined, undefined, undefined, 'fenced', 'cordoned', 'maintenance', 'decommissioning']);
const holds = (arbitrary: fc.Arbitrary<TestCluster>, check: (cluster: TestCluster) => void) =>
  fc.assert(fc.property(arbitrary, check), { numRuns: Math.ceil(FUZZ_RUNS / 25) });

function resized(replicationFactor: number) {
  return (cluster: TestCluster): Pick<Plan, 'moves'> => {
    const plan = resize(cluster, replicationFactor);
    return plan.ok ? plan.value : { moves: [] };
  };
}

describe('on random clusters', () => {
  it.each([
    ['a balance', balance],
    ['a decommission', decommission],
    ['replication factor 2', resized(2)],
    ['replication factor 4', resized(4)],
  ])('%s doubles a replica only if too few machines are registered and the config allows it', (_, planner) =>
    holds(anyCluster, (cluster) => {
      for (const { from, to } of planner(cluster).moves) {
        if (cluster.allowsSharedMachines === true && machinesOf(cluster.brokers) < to.length) continue;
        expect(doubled(cluster, to)).toBeLessThanOrEqual(doubled(cluster, from));
      }
    }),
  );

  it('a balance spreads every partition over as many machines and racks as possible, and evens out each machine', () =>
    holds(allOpen, (cluster) => {
      const { brokers } = cluster;
      const racksOf = (some: readonly TestBroker[]) => new Set(some.map(({ rack }) => rack)).size;
      const plan = balance(cluster);
      expect(plan.obstacles).toEqual([]);
      for (const { replicas } of Object.values(afterPlan(cluster, plan).topics).flat()) {
        expect(spanned(cluster, replicas)).toBe(Math.min(machinesOf(brokers), replicas.length));
        expect(racksOf(replicas.map((id) => brokers[id]!))).toBe(Math.min(racksOf(brokers), replicas.length));
      }
      for (const { machine } of brokers.filter(({ machine }) => machine !== undefined)) {
        const loads = plan.brokers.filter(({ brokerId }) => brokers[brokerId]!.machine === machine);
        const counts = loads.map(({ after }) => after.replicas);
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
      }
    }));

  it('a balance proposes nothing the second time', () =>
    holds(anyCluster, (cluster) => expect(balance(afterPlan(cluster, balance(cluster))).moves).toEqual([])));

  it('a lower replication factor removes the doubled replicas first', () =>
    holds(allOpen, (cluster) => {
      for (const { from, to } of resized(2)(cluster).moves.filter(({ from }) => from.length > 2))
        expect(spanned(cluster, to)).toBe(Math.min(2, spanned(cluster, from)));
    }));

  it('a decommission is rejected exactly if it could not finish', () =>
    holds(clusters([undefined, undefined, 'cordoned', 'decommissioning']), (cluster) => {
      expect(decommissionObstacle(requestOf(cluster)) !== undefined).toBe(decommission(cluster).obstacles.length > 0);
    }));
});

describe('a machine that is down', () => {
  const ids = [11, 12, 21, 22, 31, 32];

  it('is awaited by a decommission and by a higher replication factor', () => {
    const leaving = decommission(clusterOf(ids, [[11, 21, 31]], { 31: 'decommissioning', 32: 'fenced' }));
    expect(leaving.moves).toEqual([]);
    expect(leaving.obstacles).toEqual([expect.stringMatching(/broker 32 is fenced.*belongs on its machine/)]);
    expect(resize(clusterOf(ids, [[11, 21]], { 31: 'fenced', 32: 'fenced' }), 3)).toMatchObject({
      error: { code: 'BROKER_NOT_AVAILABLE' },
    });
  });

  it('keeps a balance from copying the partitions that need it', () => {
    const { moves, obstacles } = balance(clusterOf(ids, Array(4).fill([11, 12, 21]), { 31: 'fenced', 32: 'fenced' }));
    expect(moves).toEqual([]);
    expect(obstacles[0]).toMatch(/^4 partition\(s\) keep several replicas on one machine/);
  });
});

describe('the decommission of a machine', () => {
  const states = { 31: 'decommissioning', 32: 'decommissioning' } as const;
  const replicas = [
    [11, 21, 31],
    [12, 22, 32],
  ];

  it('moves its replicas to a machine that has none', () => {
    const { moves } = decommission(clusterOf([11, 12, 21, 22, 31, 32, 41], replicas, states));
    expect(moves.map(({ to }) => to.toSorted())).toEqual([
      [11, 21, 41],
      [12, 22, 41],
    ]);
  });

  it('is rejected if too few machines would remain, whatever the config', () => {
    const cluster = { ...clusterOf([11, 12, 21, 22, 31, 32], replicas, states), allowsSharedMachines: true };
    expect(decommissionObstacle(requestOf(cluster))).toMatch(/orders-0, 3 replicas would be on 2 machine\(s\)/);
  });
});

it('a cluster on one machine can decommission a broker, and raises the replication factor if the config allows it', () => {
  const cluster = clusterOf([11, 12, 13], [[11, 12]]);
  expect(decommission(clusterOf([11, 12, 13], [[11, 12]], { 12: 'decommissioning' })).moves).toHaveLength(1);
  expect(resize({ ...cluster, allowsSharedMachines: true }, 3).ok).toBe(true);
  expect(resize(cluster, 3)).toMatchObject({
    error: { code: 'INVALID_REPLICATION_FACTOR', message: expect.stringContaining('shared.machine.enable') },
  });
});

it('a partition with two replicas on one machine gets no more replicas than there are machines, unless the config allows it', () => {
  const cluster = clusterOf([11, 12, 21, 31], [[11, 12, 21]]);
  expect(resize(cluster, 4)).toMatchObject({ error: { code: 'INVALID_REPLICATION_FACTOR' } });
  expect(resize({ ...cluster, allowsSharedMachines: true }, 4).ok).toBe(true);
  expect(resize(clusterOf([11, 12, 21, 31, 41], [[11, 12, 21]]), 4).ok).toBe(true);
});

describe('disk use', () => {
  /** Two partitions of this many GiB on each broker. */
  function withSizes(sizes: Record<number, number>): TestCluster {
    const ids = Object.keys(sizes).map(Number);
    const orders = [...ids, ...ids].map((id) => ({ replicas: [id], bytes: sizes[id]! * GIB }));
    return { ...clusterOf(ids, []), topics: { orders } };
  }

  it('is not evened out between brokers whose machines are even', () => {
    expect(balance(withSizes({ 11: 10, 12: 0, 21: 0, 22: 10 })).moves).toEqual([]);
  });

  it('is evened out between machines, in proportion to their brokers', () => {
    const [first, second, third] = balance(withSizes({ 11: 0, 12: 10, 21: 20 })).brokers.map(
      ({ after }) => after.bytes,
    );
    expect([first! + second!, third]).toEqual([40 * GIB, 20 * GIB]);
  });
});
