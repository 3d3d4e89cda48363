import { createTopicsRpc } from '@milena/cluster-protocol';
import type { RecordedSpan } from '@milena/platform/testing';
import { callTo } from '@milena/zookeeper';
import { SESSION_MS, ZookeeperModeFixture } from '../testing/zookeeper-mode-fixture';

const ALL = [1, 2, 3];
const PUSHES = ['LeaderAndIsr', 'UpdateMetadata'];

/** Starts three brokers that each lead one partition, and discards the spans of that. */
async function started() {
  const fixture = await ZookeeperModeFixture.started(...ALL);
  const { id: former } = fixture.controller()!;
  const topics = [{ name: 'events', partitions: 3, replicationFactor: 3, assignments: [], configs: [] }];
  await fixture.call(former, createTopicsRpc, { principal: 'User:a', topics, validateOnly: false, timeoutMs: 5_000 });
  await fixture.time.advance(2_000);
  const { spans } = fixture.tracer;
  spans.length = 0;
  const failover = () => spans.find(({ name }) => name === 'controller failover');
  /** Resolves to the root span once it has ended. */
  async function ended(): Promise<RecordedSpan> {
    await fixture.until('the end of the failover', () => failover()?.endMs !== undefined, 5 * SESSION_MS);
    return failover()!;
  }
  /** Waits for late spans, and returns those of the trace that are open or end after the root. */
  async function uncovered(root: RecordedSpan): Promise<RecordedSpan[]> {
    await fixture.time.advance(2 * SESSION_MS);
    return spans.filter(({ traceId, endMs = Infinity }) => traceId === root.traceId && endMs > root.endMs!);
  }
  const pushesTo = (id: number) => spans.filter(({ attributes }) => attributes['milena.peer.node.id'] === id);
  return { fixture, former, pushesTo, others: ALL.filter((id) => id !== former), failover, ended, uncovered };
}

describe('the trace of a controller failover', () => {
  it('covers the load, the leader elections and the LeaderAndIsr to each broker', async () => {
    const { fixture, former, others, ended, uncovered, pushesTo } = await started();
    fixture.kill(former);
    const root = await ended();
    expect([root.error, await uncovered(root)]).toEqual([undefined, []]);
    const lines = fixture.tracer.outline(root);
    const names = lines.map((line) => line.replace(/broker \d: /, ''));
    expect(names.slice(0, 2)).toEqual(['controller failover', '  read metadata from ZooKeeper']);
    expect(names).toContain('  elect partition leaders');
    for (const id of others) {
      // The first push is the full image. The new leaders follow, below `elect partition leaders`.
      const full = pushesTo(id).filter(({ parent }) => parent === root.context.traceparent);
      expect(full.map(({ name }) => name)).toEqual(expect.arrayContaining(PUSHES));
      expect(pushesTo(id).some((span) => span.name === 'LeaderAndIsr' && !full.includes(span))).toBe(true);
      expect(lines.join('\n')).toMatch(new RegExp(`broker ${id}: .*apply`));
    }
    expect(lines.join('\n')).toContain('write to ZooKeeper');
  });

  it('does not wait for a dead broker that is still registered, and marks the request to it', async () => {
    const { fixture, others, ended, uncovered, pushesTo } = await started();
    const [dead = 0] = others;
    fixture.kill(dead);
    await fixture.time.resolve(fixture.operator().request(callTo.delete('/controller')));
    const root = await ended();
    expect(root.endMs! - root.startMs).toBeLessThan(1_000);
    expect([root.error, await uncovered(root)]).toEqual([undefined, []]);
    expect(pushesTo(dead)).toMatchObject([
      { name: 'LeaderAndIsr', parent: root.context.traceparent, error: 'refused' },
    ]);
  });

  it('fails if the new controller stops before it has elected the partition leaders', async () => {
    const { fixture, former, failover, ended, uncovered } = await started();
    fixture.kill(former);
    await fixture.until('a successor', () => failover() !== undefined && fixture.controller() !== undefined);
    await fixture.time.resolve(fixture.controller()!.node.stop());
    const root = await ended();
    expect([root.error, await uncovered(root)]).toEqual(['controller leadership ended', []]);
  });

  it('is followed by no trace of a push or a ZooKeeper request while the cluster is idle', async () => {
    const { fixture } = await started();
    await fixture.time.advance(30_000);
    const roots = fixture.tracer.spans.filter(({ parent }) => parent === undefined);
    expect(roots.filter(({ name }) => /failover|LeaderAndIsr|UpdateMetadata|ZooKeeper/.test(name))).toEqual([]);
  });
});
