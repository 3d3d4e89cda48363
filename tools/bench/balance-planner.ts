// The planner of @milena/balancer on large clusters: CPU time, the longest step, and copied replicas against a lower bound.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { Note } from '../conformance/harness/case-context.ts';
import { root } from '../conformance/harness/cluster.ts';
import { seededRandom } from '../conformance/harness/seeded-random.ts';
import type * as Balancer from '@milena/balancer';
import type * as Testing from '../../libs/core/balancer/src/testing/test-cluster.ts';

export const title = 'plans for 100,000 partitions with replication factor 3 on 50 brokers; times are CPU time';

const PARTITIONS = 100_000;
const FACTOR = 3;
const BROKERS = 50;

interface Shape {
  topics: number;
  racks: number;
  used: number;
  removed?: number;
  skew?: boolean;
}

/** Each shape has replicas on the first `used` brokers. `skew` makes a few partitions very large. */
const SHAPES: Shape[] = [
  { topics: 10, racks: 1, used: 40 },
  { topics: 10, racks: 5, used: 40 },
  { topics: 10_000, racks: 1, used: 40 },
  { topics: 10_000, racks: 3, used: 40 },
  { topics: 10_000, racks: 5, used: 40 },
  { topics: 1_000, racks: 5, used: 40, skew: true },
  { topics: 10, racks: 5, used: 50, removed: 5 },
  { topics: 10_000, racks: 5, used: 50, removed: 5 },
];

async function loadPlanner(): Promise<typeof Balancer & typeof Testing> {
  const outfile = join(root, 'dist', 'bench', 'balancer.cjs');
  const contents = "export * from './index'; export * from './testing/test-cluster';";
  await build({
    stdin: { contents, resolveDir: join(root, 'libs', 'core', 'balancer', 'src') },
    outfile,
    bundle: true,
    platform: 'node',
    conditions: ['@milena/source'],
    external: ['@node-rs/crc32'],
    logLevel: 'error',
  });
  return createRequire(import.meta.url)(outfile);
}

/** Places each topic as the controller does: in distinct racks, on the brokers with the fewest of its replicas. */
function clusterOf({ topics, racks, used, removed = 0, skew = false }: Shape): Testing.TestCluster {
  const { below } = seededRandom(1);
  const random = () => below(2 ** 30) / 2 ** 30;
  const brokers = Array.from({ length: BROKERS }, (_, id) => ({
    id,
    rack: `rack-${id % racks}`,
    state: id >= BROKERS - removed ? ('decommissioning' as const) : undefined,
  }));
  const topic = () => {
    const counts = brokers.slice(0, used).map(({ id, rack }) => ({ id, rack, count: random() }));
    return Array.from({ length: PARTITIONS / topics }, () => {
      const chosen: typeof counts = [];
      for (const broker of counts.sort((left, right) => left.count - right.count)) {
        if (chosen.length < FACTOR && (racks === 1 || chosen.every(({ rack }) => rack !== broker.rack)))
          chosen.push(broker);
      }
      for (const broker of chosen) broker.count = Math.floor(broker.count) + 1 + random();
      const bytes = Math.round(skew && random() < 0.005 ? 1e12 * random() : 1e9 * random());
      return { replicas: chosen.map(({ id }) => id), bytes };
    });
  };
  return { brokers, topics: Object.fromEntries(Array.from({ length: topics }, (_, index) => [`t${index}`, topic()])) };
}

/** The fewest replicas to copy so that the counts are within one in each group of brokers. */
function copiesToEvenOut(partitions: readonly Testing.TestPartition[], groups: (readonly Testing.TestBroker[])[]) {
  const counts = Array<number>(BROKERS).fill(0);
  for (const { replicas } of partitions) for (const id of replicas) counts[id]!++;
  let copies = 0;
  for (const group of groups) {
    const total = group.reduce((sum, { id }) => sum + counts[id]!, 0);
    const staying = group.filter(({ state }) => state === undefined).map(({ id }) => counts[id]!);
    const share = (rank: number) => Math.floor(total / staying.length) + (rank < total % staying.length ? 1 : 0);
    staying.sort((left, right) => right - left).forEach((count, rank) => (copies += Math.max(0, share(rank) - count)));
  }
  return copies;
}

/** A lower bound for even topics and totals. With as many racks as replicas, no replica can leave its rack. */
function lowerBound({ brokers, topics }: Testing.TestCluster, racks: number) {
  const groups = racks === FACTOR ? [...Map.groupBy(brokers, ({ rack }) => rack).values()] : [brokers];
  const forTopics = Object.values(topics).reduce((sum, partitions) => sum + copiesToEvenOut(partitions, groups), 0);
  return Math.max(forTopics, copiesToEvenOut(Object.values(topics).flat(), groups));
}

function measure(steps: ReturnType<typeof Balancer.planBalance>) {
  const cpuMs = () => Object.values(process.threadCpuUsage()).reduce((sum, micros) => sum + micros) / 1000;
  const started = process.cpuUsage();
  for (let longestMs = 0; ;) {
    const before = cpuMs();
    const { done, value: plan } = steps.next();
    longestMs = Math.max(longestMs, cpuMs() - before);
    if (!done) continue;
    const { user, system } = process.cpuUsage(started);
    return { plan, time: `${Math.round((user + system) / 1000)} ms (longest step ${Math.round(longestMs)} ms)` };
  }
}

export async function run(print: Note) {
  const { afterPlan, copiedReplicas, planBalance, planDecommission, requestOf } = await loadPlanner();
  for (const shape of SHAPES) {
    const { topics, racks, used, removed, skew } = shape;
    const cluster = clusterOf(shape);
    const { plan, time } = measure((removed ? planDecommission : planBalance)(requestOf(cluster)));
    const again = measure((removed ? planDecommission : planBalance)(requestOf(afterPlan(cluster, plan))));
    const loads = plan.brokers.slice(0, BROKERS - (removed ?? 0)).map(({ after }) => after);
    const range = (key: 'replicas' | 'leaders' | 'bytes', unit = 1) =>
      [Math.min, Math.max].map((of) => Math.round(of(...loads.map((load) => load[key])) / unit)).join('-');
    const bound = removed
      ? plan.brokers.slice(-removed).reduce((sum, { before }) => sum + before.replicas, 0)
      : lowerBound(cluster, racks);
    const change = removed ? `remove ${removed} brokers` : `grow from ${used} brokers`;
    print(`${topics} topics, ${racks} rack(s), ${change}${skew ? ', skewed sizes' : ''}: ${time}`);
    print(
      `  copies ${copiedReplicas(plan)} replicas (lower bound ${bound}) in ${plan.moves.length} moves; per broker ${range('replicas')} ` +
        `replicas, ${range('leaders')} leaders, ${range('bytes', 1e9)} GB; second plan ${again.plan.moves.length} moves in ${again.time}`,
    );
  }
}
