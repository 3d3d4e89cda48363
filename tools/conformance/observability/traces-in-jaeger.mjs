import { randomBytes } from 'node:crypto';
import { startCluster } from '../harness/cluster.mjs';
import { adminCallers } from '../harness/clients/admin-callers.mjs';
import { descendsFrom, startJaeger } from '../harness/tracing/jaeger.mjs';
import { produceLines } from '../harness/clients/kcat.mjs';
import { expect, until, withDetails } from '../harness/process.mjs';

export const title = 'Jaeger shows one trace across all services for an admin call, and one for a produce request';
export const needs = ['kcat', 'grpcurl', 'jaeger'];
export const tier = 'rotation';
export const timeoutMs = 120_000;
export const covers = ['libs/adapter/telemetry/', 'libs/adapter/rpc/'];

const topic = 'traced';
const exportedWithinMs = 20_000;
const gatewayService = 'milena-admin-gateway';
const controllerService = 'milena-controller-quorum';
const brokerService = 'milena-broker';
const shimService = 'milena-zookeeper-shim';

const described = (spans) =>
  spans.map(({ service, instance, operation }) => `${service} ${instance}: ${operation}`).join('\n');

/** Polls until `missing(spans)` is empty, then checks that every span descends from the root span. */
async function complete(what, fetchSpans, missing) {
  let spans = [];
  await until(what, exportedWithinMs, async () => {
    spans = await fetchSpans();
    return missing(spans).length === 0 ? true : undefined;
  }).catch((error) => {
    throw withDetails(error, `missing: ${missing(spans).join(', ')}; Jaeger has:\n${described(spans)}`);
  });
  return spans;
}

/** The required spans that the trace of an admin write lacks. */
function missingOfCreate(cluster, active) {
  const has = (spans, service, id, pattern) =>
    spans.some((span) => span.service === service && span.instance === `${id}` && pattern.test(span.operation));
  const [gateway] = cluster.ids('gateway');
  const wanted = [
    [gatewayService, gateway, /TopicService\/CreateTopic$/],
    ...[/^compute records$/, /^append records$/, /^wait for commit$/].map((step) => [controllerService, active, step]),
    ...cluster.ids('broker').map((id) => [brokerService, id, /^apply on broker/]),
    ...cluster.ids('zookeeper').map((id) => [shimService, id, /^apply on shim/]),
    [gatewayService, gateway, /^apply on gateway/],
  ];
  return (spans) =>
    wanted
      .filter(([service, id, pattern]) => !has(spans, service, id, pattern))
      .map(([service, id, pattern]) => `${service} ${id} ${pattern}`);
}

async function createTrace(cluster, jaeger, note) {
  const active = await cluster.activeController();
  const [gateway] = cluster.ids('gateway');
  const grpc = cluster.listener('gateway', gateway, 'GRPC');
  const traceId = randomBytes(16).toString('hex');
  const parent = randomBytes(8).toString('hex');
  const call = adminCallers.grpcurl({ grpc, headers: [`traceparent: 00-${traceId}-${parent}-01`] });
  await call('TopicService/CreateTopic', {
    topic: { name: `topics/${topic}`, partitionCount: 1, replicationFactor: 3 },
  });
  const missing = missingOfCreate(cluster, active);
  const spans = await complete('the trace of CreateTopic', () => jaeger.trace(traceId), missing);
  const first = spans.find(
    ({ service, operation }) => service === gatewayService && /TopicService\/CreateTopic$/.test(operation),
  );
  // An observer pulls the change, so its spans are below a top-level span of their own.
  const tops = [
    first,
    ...spans.filter(({ operation }) => /^replicate metadata to (broker|gateway|shim)/.test(operation)),
  ];
  for (const span of spans)
    expect(
      tops.some((top) => descendsFrom(spans, span, top)),
      `${described([span])} hangs on nothing in:\n${described(spans)}`,
    );
  const found = await jaeger.find(gatewayService, first.operation);
  expect(
    found.some(([span]) => span?.traceId === spans[0].traceId),
    'a search by service and operation does not find the trace',
  );
  note(
    `CreateTopic: ${spans.length} spans of ${new Set(spans.map(({ service, instance }) => service + instance)).size} processes`,
  );
}

async function produceTrace(cluster, jaeger, note) {
  await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end('record\n'));
  const steps = ['append', 'wait for replication'];
  const missing = (spans) => {
    const handle = spans.find(({ operation }) => operation === 'kafka Produce');
    const below = spans.filter((span) => handle !== undefined && descendsFrom(spans, span, handle));
    return steps.filter(
      (step) => !below.some(({ operation, service }) => operation === step && service === brokerService),
    );
  };
  const fetchSpans = async () => {
    const traces = await jaeger.find(brokerService, 'kafka Produce');
    return traces.find((spans) => missing(spans).length === 0) ?? traces[0] ?? [];
  };
  const spans = await complete('the trace of a produce', fetchSpans, missing);
  note(`produce: ${spans.map(({ operation }) => operation).join(' > ')}`);
}

export async function run(note) {
  const jaeger = await startJaeger();
  let cluster;
  try {
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint, OTEL_BSP_SCHEDULE_DELAY: '500' };
    cluster = await startCluster({ gateways: 1, shims: 2, env });
    await createTrace(cluster, jaeger, note);
    await produceTrace(cluster, jaeger, note);
    const operations = await jaeger.operations(brokerService);
    // BrokerHeartbeat is part of the trace `broker start`. The case tracing/idle shows that it makes no spans later.
    const idle = operations.filter((operation) => /^kafka (Fetch|.*Heartbeat)/.test(operation));
    expect(idle.length === 0, `idle polls and heartbeats make spans: ${idle}`);
  } finally {
    await cluster?.stop();
    jaeger.kill();
  }
}
