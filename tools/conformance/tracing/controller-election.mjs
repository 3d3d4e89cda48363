import { hasRaftFetch } from '../harness/tracing/raft-fetch.mjs';
import { expectTrace, outline, SERVICES, withTracedCluster } from '../harness/tracing/traced-cluster.mjs';

export const title = 'Jaeger shows a controller election as one trace, after kill -9 and on a handover';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'rotation';
export const timeoutMs = 180_000;
export const covers = ['libs/server/raft-driver/src/tracing/'];

const search = { service: SERVICES.controller, operation: 'controller election' };

/** Whether a span whose name starts with `step` has the client span of `method` below it, and that the server span. */
function hasCall(spans, step, method, isWanted = (_span) => true) {
  const callsBelow = ({ id }) => spans.filter(({ parent, operation }) => parent === id && operation.endsWith(method));
  const steps = spans.filter((span) => span.operation.startsWith(step) && isWanted(span));
  return steps.flatMap(callsBelow).flatMap(callsBelow).length > 0;
}

const isGranted = ({ tags }) => tags['milena.raft.vote.granted'] === true;

/** The expectations of every won election. `former` is the previous leader. */
function wonElection(cluster, spans, former) {
  const won = spans.find(({ tags }) => tags['milena.election.outcome'] === 'elected');
  const voter = cluster.ids('controller').find((id) => id !== former && `${id}` !== won?.instance);
  const has = (name) => spans.some(({ operation }) => operation === name);
  return {
    'a winner': won !== undefined && won.tags.error === undefined,
    'a granted vote': hasCall(spans, 'request vote from', '/Vote', isGranted),
    BeginQuorumEpoch: hasCall(spans, 'announce leader to', '/BeginQuorumEpoch'),
    'the first Fetch of the follower': hasRaftFetch(spans, `controller ${voter}`),
    'the first Fetch of a broker': cluster.ids('broker').some((id) => hasRaftFetch(spans, `broker ${id}`)),
    'the first commit': has('commit first record of epoch'),
    'the activation': has(`activate controller ${won?.instance}`),
  };
}

export async function run(note, { startCluster }) {
  await withTracedCluster({ startCluster, brokers: 2 }, async ({ cluster, jaeger }) => {
    const killed = await cluster.activeController();
    await cluster.kill9('controller', killed);
    const failover = await expectTrace(jaeger, search, (spans) => ({
      ...wonElection(cluster, spans, killed),
      'the cause': spans.some(({ tags }) => /^connection to leader/.test(tags['milena.election.cause'])),
      'a pre-vote': hasCall(spans, 'request pre-vote from', '/Vote'),
    }));
    note(`after kill -9:\n${outline(failover)}`);

    cluster.restart('controller', killed);
    await cluster.isReady('controller', killed, 60_000);
    const stopped = await cluster.activeController();
    cluster.signal('controller', stopped, 'SIGTERM');
    const tags = { 'milena.election.cause': 'leader shutdown' };
    const handover = await expectTrace(jaeger, { ...search, tags }, (spans) => ({
      ...wonElection(cluster, spans, stopped),
      'the root on the old leader': spans[0].operation === search.operation && spans[0].instance === `${stopped}`,
      EndQuorumEpoch: hasCall(spans, 'announce resignation to', '/EndQuorumEpoch'),
    }));
    note(`on a handover:\n${outline(handover)}`);
  });
}
