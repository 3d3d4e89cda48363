import { startedQuorum } from './testing/started-quorum';
import type { TestCluster } from './testing/test-cluster';

/** Three voters of which 3 leads epoch 1. */
const quorum = (): TestCluster => startedQuorum({ values: ['a'], settleMs: 100 });

/** Stops every node for `ms`, as an overloaded machine does. Each node runs its timers before it reads its sockets. */
function stall(cluster: TestCluster, ms: number): void {
  cluster.events.skip(ms);
  for (const node of cluster.nodes.values()) if (node.isUp()) node.input((raft) => raft.tick());
}

const roleOf = (cluster: TestCluster, id: number) => cluster.node(id).raft?.leadership.role;

test.each([2_500, 4_000, 60_000])('a quorum that stalls for %i ms again and again keeps its leader', (ms) => {
  const cluster = quorum();
  for (let round = 0; round < 5; round++) {
    stall(cluster, ms);
    expect([1, 2, 3].map((id) => roleOf(cluster, id))).toEqual(['follower', 'follower', 'leader']);
    cluster.run(700);
  }
  cluster.run(5_000);
  expect(cluster.node(3).raft?.leadership).toMatchObject({ role: 'leader', epoch: 1 });
});

test('a leader that always runs late still resigns when no follower fetches', () => {
  const cluster = quorum();
  for (const id of [1, 2]) cluster.node(id).kill({ losesUnflushed: false });
  cluster.run(100);
  stall(cluster, 4_000);
  stall(cluster, 900);
  expect(roleOf(cluster, 3)).toBe('leader');
  stall(cluster, 900);
  expect(roleOf(cluster, 3)).not.toBe('leader');
});

test('a follower that always runs late still gives up on a silent leader', () => {
  const cluster = quorum();
  for (const id of [2, 3]) cluster.network.isolate(1, id);
  cluster.run(100);
  stall(cluster, 4_000);
  expect(roleOf(cluster, 1)).toBe('follower');
  stall(cluster, 4_000);
  expect(roleOf(cluster, 1)).toBe('prospective');
});
