import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';
import type { Jaeger } from '../harness/tracing/jaeger.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { hasRaftFetch } from '../harness/tracing/raft-fetch.ts';
import { expectTrace, outline, withTracedCluster, type TracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title = 'Jaeger shows the Fetch by which each node got a metadata change, and a restart adds no spans';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

/** Creates a topic, and returns a trace other than `earlier` in which all of `nodes` fetch and apply a topic. */
async function traceTopicCreation(
  { cluster, jaeger, nodes }: TracedCluster & { nodes: string[] },
  topic: string,
  earlier: readonly Span[] = [],
) {
  await createTopic(cluster.bootstrap, topic, { partitions: 1 });
  return expectTrace(jaeger, { role: 'broker', operation: 'kafka CreateTopics' }, (spans) => ({
    'a new trace': spans[0]!.traceId !== earlier[0]?.traceId,
    'the request as the first span': spans[0]!.operation === 'kafka CreateTopics',
    ...Object.fromEntries(
      nodes.flatMap((node): [string, boolean][] => [
        [`the Fetch of ${node}`, hasRaftFetch(spans, node)],
        [`apply on ${node}`, spans.some(({ service, operation }) => service === node && operation === 'apply')],
      ]),
    ),
  }));
}

async function checkArrows(jaeger: Jaeger, nodes: readonly string[], leader: string) {
  const arrows = (await jaeger.dependencies()).map(({ parent, child }) => `${parent} -> ${child}`);
  for (const node of nodes) expect(arrows.includes(`${node} -> ${leader}`), `no arrow from ${node}: ${arrows}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await withTracedCluster({ startCluster, brokers: 2, gateways: 1, shims: 1 }, async ({ cluster, jaeger }) => {
    const active = await cluster.activeController();
    const standbys = cluster.ids('controller').filter((id) => id !== active);
    const nodes = [
      ...standbys.map((id) => `controller-${id}`),
      ...cluster.ids('broker').map((id) => `broker-${id}`),
      ...cluster.ids('gateway').map((id) => `gateway-${id}`),
      ...cluster.ids('zookeeper').map((id) => `shim-${id}`),
    ];
    const spans = await traceTopicCreation({ cluster, jaeger, nodes }, 'first');
    note(`CreateTopics:\n${outline(spans)}`);
    await checkArrows(jaeger, nodes, `controller-${active}`);

    const restarted = standbys[0]!;
    await cluster.kill9('controller', restarted);
    const killedAtMs = Date.now();
    cluster.restart('controller', restarted);
    await cluster.isReady('controller', restarted, 60_000);
    // A node exports its spans in order, so any spans of the replay arrive before those of a later change.
    await traceTopicCreation({ cluster, jaeger, nodes: [`controller-${restarted}`] }, 'second', spans);
    const after = await jaeger.trace(spans[0]!.traceId);
    expect(
      after.every(({ startMs }) => startMs < killedAtMs),
      `the restart added spans:\n${outline(after)}`,
    );
  });
}
