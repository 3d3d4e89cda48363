import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title =
  "the trace of a produce with acks=all shows each follower's Fetch and append, and the high watermark";
export const needs = ['kcat', 'jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'orders';

function expectations(spans: readonly Span[], brokers: readonly string[]) {
  const child = (parent: Span | undefined, name: string) =>
    parent && spans.find((span) => span.parent === parent.id && span.operation === name);
  const root = spans.find(({ operation }) => operation === 'kafka Produce');
  const wait = child(root, 'wait for replication');
  const ofFollower = (id: string): [string, boolean][] => {
    const replicate = spans.find(({ parent, service }) => parent === wait?.id && service === `broker-${id}`);
    const client = child(replicate, 'Fetch');
    const server = child(client, 'Fetch');
    return [
      [`the Fetch of broker ${id}`, client?.tags['span.kind'] === 'client' && client.instance === id],
      [`the leader serving broker ${id}`, server?.tags['span.kind'] === 'server' && server.instance === root!.instance],
      [
        `the transport of broker ${id}`,
        [client, server].every((span) => span?.tags['rpc.system.name'] === 'milena_framed'),
      ],
      [`the append on broker ${id}`, child(replicate, 'append')?.tags['milena.log_end_offset'] === 2],
    ];
  };
  return {
    'the partition on the root': root?.tags['messaging.destination.partition.id'] === '0',
    'the append on the leader': child(root, 'append')?.tags['messaging.kafka.offset'] === 1,
    'the high watermark': child(wait, 'advance high watermark')?.tags['milena.high_watermark'] === 2,
    ...Object.fromEntries(brokers.filter((id) => id !== root?.instance).flatMap(ofFollower)),
    'no span before the root': spans.every(({ startMs }) => root !== undefined && startMs >= root.startMs),
    'no errors': spans.every(({ tags }) => !tags.error),
  };
}

export const run = (note: Note, { startCluster }: CaseContext) =>
  withTracedCluster({ startCluster, controllers: 1 }, async ({ cluster, jaeger }) => {
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 3 });
    // The first record waits until the followers have connected.
    for (const line of ['first\n', 'second\n'])
      await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end(line));
    await readAll(cluster.bootstrap, topic);

    const tags = { 'messaging.destination.name': topic, 'messaging.kafka.offset': '1' };
    const search = { role: 'broker', operation: 'kafka Produce', tags };
    const brokers = cluster.ids('broker').map(String);
    note(`\n${outline(await expectTrace(jaeger, search, (spans) => expectations(spans, brokers)))}`);
    const noise = (await jaeger.operations('broker')).filter((name) => /^kafka (Fetch|Metadata|ApiV)/.test(name));
    expect(noise.length === 0, `requests that are not traced by default have spans: ${noise}`);
  });
