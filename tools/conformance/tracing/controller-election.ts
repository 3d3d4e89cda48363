import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { readPage } from '../harness/page-commands.ts';
import { expect } from '../harness/process.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { hasRaftFetch } from '../harness/tracing/raft-fetch.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title = 'Jaeger shows a controller election as one trace, after kill -9 and on a handover';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const covers = ['docs/concepts/kraft.md'];

const search = { role: 'controller', operation: 'controller election' };

/** Whether the trace has a client span with this name, and below it the server span of the same RPC on another node. */
function hasCall(spans: readonly Span[], name: string, isWanted = (_span: Span) => true) {
  const isServed = (client: Span) =>
    spans.some(
      ({ parent, service, tags }) =>
        parent === client.id && service !== client.service && tags['rpc.method'] === client.tags['rpc.method'],
    );
  return spans.some(
    (span) =>
      span.operation === name &&
      `${span.tags['rpc.method']}`.startsWith('milena.raft.v1.RaftService/') &&
      Number(span.tags['server.port']) > 0 &&
      isWanted(span) &&
      isServed(span),
  );
}

const isGranted = ({ tags }: Span) => tags['milena.raft.vote.granted'] === true;

/** The expectations of every won election. `former` is the previous leader. */
function wonElection(cluster: Cluster, spans: readonly Span[], former: number) {
  const won = spans.find(({ tags }) => tags['milena.election.outcome'] === 'elected');
  const voter = cluster.ids('controller').find((id) => id !== former && `${id}` !== won?.instance);
  const has = (name: string) => spans.some(({ service, operation }) => service === won?.service && operation === name);
  return {
    'a winner': won !== undefined && won.tags.error === undefined,
    'a granted vote': hasCall(spans, 'Vote', isGranted),
    BeginQuorumEpoch: hasCall(spans, 'BeginQuorumEpoch'),
    'the first Fetch of the follower': hasRaftFetch(spans, `controller-${voter}`),
    'the first Fetch of a broker': cluster.ids('broker').some((id) => hasRaftFetch(spans, `broker-${id}`)),
    'the first commit': has('first commit'),
    'the activation': has('activate'),
  };
}

/** The expectations of the manual's page on KRaft, which names spans as bold code. */
function documentedSpans(spans: readonly Span[]) {
  const names = [...readPage('concepts/kraft.md').matchAll(/\*\*`([^`]+)`\*\*/g)].map(([, name]) => name!);
  expect(names.length > 0, 'concepts/kraft.md names no span');
  const has = (name: string) => spans.some(({ operation }) => operation === name);
  return Object.fromEntries(names.map((name) => [`the span ${name} of concepts/kraft.md`, has(name)]));
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await withTracedCluster({ startCluster, brokers: 2 }, async ({ cluster, jaeger }) => {
    const killed = await cluster.activeController();
    await cluster.kill9('controller', killed);
    const failover = await expectTrace(jaeger, search, (spans) => ({
      ...wonElection(cluster, spans, killed),
      ...documentedSpans(spans),
      'the cause': spans.some(({ tags }) => /^connection to leader/.test(`${tags['milena.election.cause']}`)),
      'a pre-vote': hasCall(spans, 'PreVote'),
    }));
    note(`after kill -9:\n${outline(failover)}`);

    cluster.restart('controller', killed);
    await cluster.isReady('controller', killed, 60_000);
    const stopped = await cluster.activeController();
    cluster.signal('controller', stopped, 'SIGTERM');
    const tags = { 'milena.election.cause': 'leader shutdown' };
    const handover = await expectTrace(jaeger, { ...search, tags }, (spans) => ({
      ...wonElection(cluster, spans, stopped),
      'the root on the old leader': spans[0]!.operation === search.operation && spans[0]!.instance === `${stopped}`,
      EndQuorumEpoch: hasCall(spans, 'EndQuorumEpoch'),
    }));
    note(`on a handover:\n${outline(handover)}`);
  });
}
