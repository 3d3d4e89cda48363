import type { RecordedSpan } from '@milena/platform/testing';
import { metadataDir } from '../storage/format-storage';
import { storedRecords } from '../storage/stored-records';
import { DriverCluster, LOG_DIR } from '../testing/driver-cluster';

const VOTERS = [1, 2, 3];

/** Starts three voters and observer 10, and forgets the spans of their startup. */
async function settled() {
  const cluster = await DriverCluster.start({ voters: VOTERS, isTraced: true });
  await cluster.startObserver(10);
  const active = await cluster.activeWithin(5000);
  await cluster.time.advance(3000);
  const atStartup = cluster.tracer.spans.splice(0);
  const followers = VOTERS.filter((id) => id !== active.nodeId) as [number, number];
  return { cluster, active, followers, atStartup, spans: cluster.tracer.spans };
}

const elected = (spans: readonly RecordedSpan[]) =>
  spans.find(({ attributes }) => attributes['milena.election.outcome'] === 'elected')!;
const named = (spans: readonly RecordedSpan[], name: string) => spans.filter((span) => span.name === name);
const replicatedBy = (spans: readonly RecordedSpan[], nodeId: number) =>
  named(spans, 'replicate').filter(({ node }) => node === `${nodeId}`);
const open = (spans: readonly RecordedSpan[]) => spans.filter(({ endMs }) => endMs === undefined);

/** Appends a batch on the leader in a new trace, and returns the root span. */
function appendTraced(cluster: DriverCluster, value: string): RecordedSpan {
  const { nodeId, epoch } = cluster.active()!;
  const span = cluster.tracer.startSpan('change');
  cluster.node(nodeId).driver.append(epoch, [Buffer.from(value)], { trace: span.context! });
  span.end();
  return named(cluster.tracer.spans, 'change').at(-1)!;
}

describe('the trace of an election', () => {
  it('has the cause startup in a new quorum, after which an idle quorum makes no spans', async () => {
    const { cluster, atStartup, spans } = await settled();
    expect(elected(atStartup).attributes['milena.election.cause']).toBe('startup');
    expect(open(atStartup)).toEqual([]);
    await cluster.commit('untraced');
    await cluster.time.advance(60_000);
    expect(spans).toEqual([]);
  });

  it('leads from the pre-vote to the active controller when the leader is killed', async () => {
    const { cluster, active, followers, spans } = await settled();
    cluster.kill(active.nodeId);
    const { nodeId: winner, epoch } = await cluster.activeWithin(5000, active);
    await cluster.time.advance(5000);
    const voter = followers.find((id) => id !== winner)!;
    const root = elected(spans);
    expect(root.attributes).toMatchObject({
      'milena.election.cause': 'connection to leader reset',
      'milena.raft.epoch': epoch,
    });
    expect(cluster.tracer.outline(root)).toEqual(
      expect.arrayContaining([
        `${winner}: controller election`,
        `  ${winner}: PreVote`,
        `  ${winner}: Vote`,
        `  ${winner}: BeginQuorumEpoch`,
        `  ${winner}: first commit`,
        `    ${voter}: replicate`,
        `      ${voter}: Fetch`,
        `        ${winner}: Fetch`,
        `  ${winner}: activate`,
        '    10: replicate',
      ]),
    );
    const vote = named(spans, 'Vote').find(({ attributes }) => attributes['milena.peer.node.id'] === voter);
    expect(vote).toMatchObject({
      kind: 'client',
      attributes: { 'rpc.method': 'milena.raft.v1.RaftService/Vote', 'milena.raft.vote.granted': true },
    });
    // A Fetch whose records were ignored has no `replicate` span around it.
    for (const { context } of named(spans, 'replicate'))
      expect(spans.filter(({ parent }) => parent === context.traceparent).length).toBeGreaterThan(1);
    expect(open(spans)).toEqual([]);
  });

  it.each(['kill', 'stop'] as const)('has BeginQuorumEpoch before the first commit, after a %s', async (end) => {
    const { cluster, active, spans } = await settled();
    await cluster[end](active.nodeId);
    const { nodeId: winner } = await cluster.activeWithin(5000, active);
    const steps = spans
      .filter(({ node, attributes }) => node === `${winner}` && attributes['milena.peer.node.id'] !== active.nodeId)
      .map(({ name }) => name);
    expect(steps.filter((name) => /^(Begin|first)/.test(name))).toEqual(['BeginQuorumEpoch', 'first commit']);
  });

  it.each([[[1]], [VOTERS]])('is named in the LeaderChange record of each epoch, with voters %j', async (voters) => {
    const cluster = await DriverCluster.start({ voters, isTraced: true });
    const first = await cluster.activeWithin(5000);
    await cluster.stop(first.nodeId);
    await cluster.run(first.nodeId, 'voter');
    const { nodeId } = await cluster.activeWithin(10_000, first);
    await cluster.time.advance(5000);
    const { spans } = cluster.tracer;
    const stored = [...storedRecords(cluster.disk(nodeId), metadataDir(LOG_DIR))]
      .filter(({ content }) => !Buffer.isBuffer(content) && content.type === 'leader-change')
      .map(({ traceparent }) => spans.find(({ context }) => context?.traceparent === traceparent)?.attributes);
    const won = { 'milena.election.outcome': 'elected' };
    expect(stored).toMatchObject([won, won]);
    expect(open(spans)).toEqual([]);
  });

  it('starts at the old leader on a handover', async () => {
    const { cluster, active, spans } = await settled();
    await cluster.stop(active.nodeId);
    const { nodeId: winner } = await cluster.activeWithin(5000, active);
    await cluster.time.advance(5000);
    expect(cluster.tracer.outline(elected(spans))).toEqual(
      expect.arrayContaining([
        `${active.nodeId}: controller election`,
        `  ${active.nodeId}: EndQuorumEpoch`,
        `    ${winner}: election`,
        `    ${winner}: BeginQuorumEpoch`,
        `    ${winner}: activate`,
      ]),
    );
    expect(named(spans, 'controller election').map(({ attributes }) => attributes)).toMatchObject([
      { 'milena.election.cause': 'leader shutdown', 'milena.election.outcome': 'handed over' },
    ]);
    expect(open(spans)).toEqual([]);
  });

  it('is recorded for five attempts of an isolated controller, and again when a majority is back', async () => {
    const { cluster, active, followers, spans } = await settled();
    for (const id of [active.nodeId, followers[0]]) cluster.kill(id);
    await cluster.time.advance(60_000);
    expect(named(spans, 'controller election').map(({ error }) => error)).toEqual(Array(5).fill('no majority'));
    expect(spans.length).toBeLessThanOrEqual(15);
    expect(open(spans)).toEqual([]);
    await cluster.run(followers[0], 'voter');
    await cluster.activeWithin(10_000, active);
    expect(elected(spans)).toBeDefined();
  });
});

describe('the trace of a batch', () => {
  it('shows the Fetch of each replica, without the time for which the Fetch was parked', async () => {
    const { cluster, active, followers, spans } = await settled();
    const root = appendTraced(cluster, 'a');
    await cluster.time.advance(1000);
    const lines = cluster.tracer.outline(root);
    for (const id of followers) expect(lines).toContain(`  ${id}: replicate`);
    const ofObserver = ['  10: replicate', '    10: Fetch', `      ${active.nodeId}: Fetch`, '    10: append'];
    expect(lines.join('\n')).toContain(ofObserver.join('\n'));
    expect(named(spans, 'Fetch')).toHaveLength(6);
    expect(spans.filter(({ startMs, endMs }) => startMs < root.startMs || !(endMs! < root.startMs + 50))).toEqual([]);
    expect(cluster.node(10).listener.batches.at(-1)?.trace).toEqual(replicatedBy(spans, 10)[0]?.context);
  });

  it('gets no spans from a replay after a restart, or from a replica that catches up later', async () => {
    const { cluster, followers, spans } = await settled();
    cluster.kill(10);
    const root = appendTraced(cluster, 'a');
    await cluster.time.advance(2000);
    const before = cluster.tracer.outline(root);
    cluster.kill(followers[0]);
    const restarted = [await cluster.run(followers[0], 'voter'), await cluster.run(10, 'observer', VOTERS)];
    await cluster.everywhere('a');
    expect(cluster.tracer.outline(root)).toEqual(before);
    for (const { listener } of restarted) expect(listener.batches.at(-1)?.trace).toBeUndefined();
    expect(open(spans)).toEqual([]);
  });

  it('ends with an error on a replica that stops before the commit', async () => {
    const { cluster, followers, spans } = await settled();
    for (const id of followers) cluster.kill(id);
    appendTraced(cluster, 'a');
    await cluster.time.advance(100);
    await cluster.stop(10);
    expect(replicatedBy(spans, 10)).toMatchObject([{ error: 'shutdown' }]);
  });

  it('is ignored if its traceparent is invalid', async () => {
    const { cluster, active, spans } = await settled();
    cluster.node(active.nodeId).driver.append(active.epoch, [Buffer.from('a')], { trace: { traceparent: 'garbage' } });
    await cluster.everywhere('a');
    expect(spans).toEqual([]);
  });
});
