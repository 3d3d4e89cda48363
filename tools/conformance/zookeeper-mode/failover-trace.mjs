import { runGrpcurl } from '../harness/clients/admin-callers.mjs';
import { descendsFrom, startJaeger } from '../harness/tracing/jaeger.mjs';
import { milenaJson } from '../harness/cluster.mjs';
import { expect, until } from '../harness/process.mjs';

export const title =
  'in ZooKeeper mode grpcurl describes the controller RPCs, and Jaeger shows a failover as one trace';
export const needs = ['kcat', 'grpcurl', 'jaeger'];
export const tier = 'rotation';
export const timeoutMs = 120_000;
export const covers = [
  'libs/server/zookeeper-controller-server/',
  'libs/server/zookeeper-driver/',
  'libs/adapter/telemetry/',
];
export const clusterKinds = ['apache-zookeeper', 'milena-zookeeper'];

const service = 'milena.replica.v1.ReplicaControlService';
const methods = ['LeaderAndIsr', 'StopReplica', 'UpdateMetadata'];
const root = 'controller failover';
const exportedWithinMs = 30_000;

async function checkReflection(cluster) {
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

/** The required spans that the trace of a failover lacks, as `broker operation`. */
function missingIn(spans, successor, others) {
  const has = (id, pattern) => spans.some(({ instance, operation }) => instance === `${id}` && pattern.test(operation));
  const wanted = [
    ...[/^read the cluster$/, /^write to zookeeper$/].map((step) => [successor, step]),
    ...[successor, ...others].map((id) => [id, /ReplicaControlService\/\w+$/]),
    ...others.map((id) => [id, /^apply on broker/]),
  ];
  return wanted.filter(([id, pattern]) => !has(id, pattern)).map(([id, pattern]) => `${id} ${pattern}`);
}

/** Kills the controller, which leads partitions too, and looks for the trace of its successor. */
async function checkTrace(cluster, jaeger, note) {
  const at = ['--bootstrap-server', cluster.bootstrap];
  await milenaJson('topic', 'create', 'led', '--partitions', '6', '--replication-factor', '3', ...at);
  const killed = await cluster.killController();
  const successor = await cluster.activeController();
  const others = cluster.ids('broker').filter((id) => id !== killed && id !== successor);
  let spans = [];
  let missing = ['everything'];
  await until('the trace of the failover', exportedWithinMs, async () => {
    const traces = await jaeger.find('milena', root);
    spans =
      traces.find((each) => each.some((span) => span.operation === root && span.instance === `${successor}`)) ?? [];
    missing = missingIn(spans, successor, others);
    return missing.length === 0;
  }).catch((error) => {
    const found = spans.map(({ instance, operation }) => `${instance} ${operation}`);
    error.message += `\nmissing: ${missing.join(', ')}; Jaeger has:\n${found.join('\n')}`;
    throw error;
  });
  const first = spans.find(({ operation }) => operation === root);
  for (const span of spans) expect(descendsFrom(spans, span, first), `${span.operation} hangs on nothing`);
  note(`${spans.length} spans of a failover from ${killed} to ${successor}`);
}

export async function run(note, { startCluster }) {
  const jaeger = await startJaeger();
  let cluster;
  try {
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint, OTEL_BSP_SCHEDULE_DELAY: '500' };
    cluster = await startCluster({ env });
    await checkReflection(cluster);
    await checkTrace(cluster, jaeger, note);
  } catch (error) {
    error.message += `\n${cluster?.recentLog() ?? ''}`;
    throw error;
  } finally {
    await cluster?.stop();
    jaeger.kill();
  }
}
