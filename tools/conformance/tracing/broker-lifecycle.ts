import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, outline, withTracedCluster, type TraceExpectations } from '../harness/tracing/traced-cluster.ts';

export const title = 'Jaeger shows one trace each for the failure, start, ISR change and shutdown of a broker';
export const needs = ['kcat', 'jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'orders';
const broker = 'broker';
const controller = 'controller';
const ofBroker3 = { 'milena.broker.id': '3' };

const has = (spans: readonly Span[], role: string, pattern: RegExp) =>
  spans.some((span) => span.role === role && pattern.test(span.operation));

/** The expectations that all traces share. Brokers 1 and 2 run throughout. */
function committedAndApplied(spans: readonly Span[]) {
  const appliers = spans.filter(({ role, operation }) => role === broker && operation === 'apply');
  return {
    'a root without an error': !spans[0]!.tags.error,
    'the commit': has(spans, controller, /commit$/),
    'brokers 1 and 2 apply the change': ['1', '2'].every((id) => appliers.some(({ instance }) => instance === id)),
  };
}

const failure = (spans: readonly Span[]) => ({
  'the cause': ['connection lost', 'missed heartbeats', 'session timeout'].includes(
    `${spans[0]!.tags['milena.failure.cause']}`,
  ),
  'the fencing': has(spans, controller, /^fence broker 3$/),
  'the leader changes': has(spans, controller, /^change leaders$/),
  'the number of changed leaders': Number(spans[0]!.tags['milena.partitions.leader_changed']) >= 1,
  'one offline partition': spans[0]!.tags['milena.partitions.offline'] === 1,
});

const start = (spans: readonly Span[]) => ({
  RegisterBroker: [broker, controller].every((role) => has(spans, role, /^RegisterBroker$/)),
  'catching up': has(spans, broker, /^catch up/),
  'the heartbeat': has(spans, controller, /Heartbeat$/),
  'the unfencing': has(spans, controller, /^unfence broker 3$/),
  'the election for the offline partition': has(spans, controller, /^change leaders$/),
});

const isrChange = (spans: readonly Span[]) => ({
  'the partition': spans.some(
    ({ operation, tags }) => operation === 'expand ISR' && tags['messaging.destination.name'] === topic,
  ),
  AlterPartition: [broker, controller].every((role) => has(spans, role, /^AlterPartition$/)),
});

const shutdown = (spans: readonly Span[]) => ({
  'its beginning': has(spans, controller, /^shut down broker 3$/),
  'the leader changes': has(spans, controller, /^change leaders$/),
  'the fencing': has(spans, controller, /^fence broker 3$/),
});

export const run = (note: Note, { startCluster }: CaseContext) =>
  withTracedCluster({ startCluster, controllers: 1 }, async ({ cluster, jaeger }) => {
    async function check(
      role: string,
      operation: string,
      tags: Record<string, string>,
      expectations: TraceExpectations,
    ) {
      const all = (spans: readonly Span[]) => ({ ...committedAndApplied(spans), ...expectations(spans) });
      note(`\n${outline(await expectTrace(jaeger, { role, operation, tags }, all))}`);
    }
    await createTopic(cluster.bootstrap, topic, { partitions: 3, replicas: 3 });
    // One partition of this topic is offline while broker 3 is down.
    await createTopic(cluster.bootstrap, 'unreplicated', { partitions: 3, replicas: 1 });

    await cluster.kill9('broker', 3);
    await check(controller, 'broker failure', ofBroker3, failure);
    cluster.restart('broker', 3);
    await check(broker, 'broker start', ofBroker3, start);
    await cluster.inEveryIsr(topic, 3, 30_000);
    await check(broker, 'ISR change', {}, isrChange);
    cluster.signal('broker', 3, 'SIGTERM');
    await check(broker, 'broker shutdown', ofBroker3, shutdown);
  });
