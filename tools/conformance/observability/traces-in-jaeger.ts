import { randomBytes } from 'node:crypto';
import type { Note } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { expect } from '../harness/process.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, outline, withTracedCluster, type TracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title = 'Jaeger shows one trace across all nodes for an admin call, and one for a produce request';
export const needs = ['kcat', 'grpcurl', 'jaeger'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'traced';

/** The expectation that the trace has a span with this operation on this node. */
const row = (spans: readonly Span[], node: string, name: string): [string, boolean] => [
  `${node} ${name}`,
  spans.some(({ service, operation }) => service === node && operation === name),
];

async function checkCreateTopic({ cluster, jaeger }: TracedCluster, note: Note) {
  const active = await cluster.activeController();
  const [gateway] = cluster.ids('gateway');
  const grpc = cluster.listener('gateway', gateway!, 'GRPC');
  const [traceId, parent] = [16, 8].map((bytes) => randomBytes(bytes).toString('hex'));
  const call = adminCallers.grpcurl({ grpc, headers: [`traceparent: 00-${traceId}-${parent}-01`] });
  await call('TopicService/CreateTopic', {
    topic: { name: `topics/${topic}`, partitionCount: 1, replicationFactor: 3 },
  });
  const steps = ['compute records', 'append records', 'wait for commit'];
  const observers = [
    `gateway-${gateway}`,
    ...cluster.ids('broker').map((id) => `broker-${id}`),
    ...cluster.ids('zookeeper').map((id) => `shim-${id}`),
  ];
  const found = await expectTrace(jaeger, { role: 'gateway', operation: 'CreateTopic' }, (spans) => ({
    "the caller's trace": spans[0]!.traceId.padStart(32, '0') === traceId && spans[0]!.parent === parent,
    'the full name of the method': spans[0]!.tags['rpc.method'] === 'milena.admin.v1.TopicService/CreateTopic',
    ...Object.fromEntries(steps.map((step) => row(spans, `controller-${active}`, step))),
    ...Object.fromEntries(observers.map((node) => row(spans, node, 'apply'))),
  }));
  note(`CreateTopic:\n${outline(found)}`);
}

async function checkProduce({ cluster, jaeger }: TracedCluster, note: Note) {
  await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end('record\n'));
  const found = await expectTrace(jaeger, { role: 'broker', operation: 'kafka Produce' }, (spans) =>
    Object.fromEntries(['append', 'wait for replication'].map((step) => row(spans, spans[0]!.service, step))),
  );
  note(`produce:\n${outline(found)}`);
}

export const run = (note: Note) =>
  withTracedCluster({ gateways: 1, shims: 2 }, async (traced) => {
    await checkCreateTopic(traced, note);
    await checkProduce(traced, note);
    const operations = await traced.jaeger.operations('broker');
    // BrokerHeartbeat is part of the trace `broker start`. The case tracing/idle shows that it makes no spans later.
    const idle = operations.filter((operation) => /^kafka (Fetch|.*Heartbeat)/.test(operation));
    expect(idle.length === 0, `idle polls and heartbeats make spans: ${idle}`);
  });
