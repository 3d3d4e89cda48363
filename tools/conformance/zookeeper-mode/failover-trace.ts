import type { Note, CaseContext } from '../harness/case-context.ts';
import { runGrpcurl } from '../harness/clients/admin-callers.ts';
import { descendsFrom, startJaeger } from '../harness/tracing/jaeger.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, exportTo, outline } from '../harness/tracing/traced-cluster.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';

export const title =
  'in ZooKeeper mode grpcurl describes the controller RPCs, and Jaeger shows a failover as one trace';
export const needs = ['kcat', 'grpcurl', 'jaeger'];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const clusterKinds = ['apache-zookeeper', 'milena-zookeeper'];

const service = 'milena.replica.v1.ReplicaControlService';
const methods = ['LeaderAndIsr', 'StopReplica', 'UpdateMetadata'];
const root = 'controller failover';
/** Tolerance for comparing the times of spans from different processes. */
const clockSkewMs = 5;

async function checkReflection(cluster: Cluster) {
  for (const id of cluster.ids('broker')) {
    const address = cluster.listener('broker', id, 'INTERNAL');
    const { stdout: listed, stderr } = await runGrpcurl(address, 'list', service);
    const wanted = methods.map((method) => `${service}.${method}\n`).join('');
    expect(listed === wanted, `broker ${id} lists ${listed}${stderr}`);
    const { stdout: described } = await runGrpcurl(address, 'describe', service);
    for (const method of methods)
      expect(new RegExp(`rpc ${method} \\( \\.milena\\.replica\\.v1\\.\\w+ \\)`).test(described), described);
  }
}

/** What the trace of a failover must show, as descriptions and whether each holds. */
function expectationsOf(spans: readonly Span[], successor: number, others: number[]) {
  const of = (id: number, pattern: RegExp) =>
    spans.filter(({ instance, operation }) => instance === `${id}` && pattern.test(operation));
  const [first] = of(successor, new RegExp(`^${root}$`));
  const [elections] = of(successor, /^elect partition leaders$/);
  const endMs = ({ startMs, durationMs }: Span) => startMs + durationMs;
  /** The server spans of `method` on a broker, below a client span of the controller. */
  const pushes = (method: string, id: number) =>
    of(id, new RegExp(`^${method}$`)).filter(
      ({ parent, tags }) =>
        tags['rpc.method'] === `${service}/${method}` &&
        tags['span.kind'] === 'server' &&
        of(successor, new RegExp(`^${method}$`)).some((client) => client.id === parent),
    );
  const ofBroker = (id: number): [string, boolean][] => [
    [`UpdateMetadata to broker ${id}`, pushes('UpdateMetadata', id).length > 0],
    [
      `LeaderAndIsr with the new leaders to broker ${id}`,
      pushes('LeaderAndIsr', id).some((push) => descendsFrom(spans, push, elections!)),
    ],
    [`broker ${id} applies the change`, of(id, /apply/).length > 0],
  ];
  return {
    'the root succeeded': first !== undefined && !first.tags.error,
    'the root covers every span':
      first !== undefined && spans.every((span) => endMs(span) <= endMs(first) + clockSkewMs),
    'the read from ZooKeeper': of(successor, /^read metadata from ZooKeeper$/).length > 0,
    'the write to ZooKeeper': of(successor, /^write to ZooKeeper$/).length > 0,
    ...Object.fromEntries([successor, ...others].flatMap(ofBroker)),
  };
}

/** Kills the controller, which leads partitions too, and looks for the trace of its successor. */
async function checkTrace(cluster: Cluster, jaeger: Awaited<ReturnType<typeof startJaeger>>, note: Note) {
  await createTopic(cluster.bootstrap, 'led', { partitions: 6, replicas: 3 });
  const killed = await cluster.killController();
  const successor = await cluster.activeController();
  const others = cluster.ids('broker').filter((id) => id !== killed && id !== successor);
  const search = { role: 'broker', operation: root, tags: { 'milena.node.id': `${successor}` } };
  const spans = await expectTrace(jaeger, search, (found) => expectationsOf(found, successor, others));
  note(`a failover from ${killed} to ${successor}:\n${outline(spans)}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const jaeger = await startJaeger();
  let cluster;
  try {
    cluster = await startCluster({ env: exportTo(jaeger) });
    await checkReflection(cluster);
    await checkTrace(cluster, jaeger, note);
  } finally {
    await cluster?.stop();
    jaeger.kill();
  }
}
