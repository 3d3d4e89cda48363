import type { FetchRequest, RaftResponse } from '../messages';
import { sampleRequests } from '../testing/sample-requests';
import { startedQuorum } from '../testing/started-quorum';
import { TestCluster } from '../testing/test-cluster';

const { fetch } = sampleRequests;

/** Three voters; 3 leads epoch 1 with two records committed and receives only the requests that the test sends. */
function loneLeader(): TestCluster {
  const cluster = startedQuorum({ observers: 1, values: ['a'], settleMs: 100 });
  for (const other of [1, 2, 101]) cluster.network.isolate(3, other);
  return cluster;
}

/** Sends a ReadIndex request. The response is added to the returned array. */
function read(cluster: TestCluster, timeoutMs = 400): RaftResponse[] {
  const responses: RaftResponse[] = [];
  cluster.node(3).serve({ type: 'readIndex', timeoutMs }, (response) => responses.push(response));
  return responses;
}

function serveFetch(cluster: TestCluster, request: FetchRequest): void {
  cluster.node(3).serve(request, () => undefined);
  cluster.run(5);
}

describe('leadership confirmation for a ReadIndex request', () => {
  test('comes from a fetch that echoes its read round', () => {
    const cluster = loneLeader();
    const responses = read(cluster);
    serveFetch(cluster, { ...fetch, readRound: 1 });
    expect(responses).toMatchObject([{ error: 'NONE', readIndex: 2, epoch: 1 }]);
  });

  test('comes from such a fetch even if the voter has lost its log', () => {
    const cluster = loneLeader();
    const responses = read(cluster);
    serveFetch(cluster, { ...fetch, fetchOffset: 99 as FetchRequest['fetchOffset'], readRound: 1 });
    expect(responses).toMatchObject([{ error: 'NONE', readIndex: 2 }]);
  });

  test('comes from a fetch that echoes a later read round', () => {
    const cluster = loneLeader();
    const responses = [read(cluster), read(cluster), read(cluster)];
    serveFetch(cluster, { ...fetch, readRound: 2 });
    expect(responses.map(({ length }) => length)).toEqual([1, 1, 0]);
  });

  test('does not come from a fetch that was in flight when the request arrived, in any arrival order', () => {
    const cluster = loneLeader();
    const first = read(cluster);
    serveFetch(cluster, { ...fetch, readRound: 1 });
    const second = read(cluster);
    serveFetch(cluster, fetch);
    serveFetch(cluster, { ...fetch, replica: { id: 2 }, readRound: 1 });
    expect([first.length, second.length]).toEqual([1, 0]);
    cluster.run(400);
    expect(second).toMatchObject([{ error: 'REQUEST_TIMED_OUT' }]);
  });

  test('does not come from an observer', () => {
    const cluster = loneLeader();
    const responses = read(cluster);
    serveFetch(cluster, { ...fetch, replica: { id: 101 }, readRound: 1 });
    expect(responses).toEqual([]);
  });

  test('does not come from a read round that has not been issued yet', () => {
    const cluster = loneLeader();
    expect(cluster.send(3, { ...fetch, readRound: 1 }).error).toBe('INVALID_REQUEST');
    const responses = read(cluster);
    cluster.run(5);
    expect(responses).toEqual([]);
  });
});

describe('pending ReadIndex requests are bounded', () => {
  test("in time, by their own timeout and by the leader's limit", () => {
    const cluster = loneLeader();
    const short = read(cluster, 100);
    const long = read(cluster, 1e9);
    cluster.run(150);
    expect([short, long]).toMatchObject([[{ error: 'REQUEST_TIMED_OUT' }], []]);
    cluster.run(2000);
    expect(long).toMatchObject([{ error: 'REQUEST_TIMED_OUT' }]);
  });

  test('in number', () => {
    const cluster = loneLeader();
    const responses = Array.from({ length: 1001 }, () => read(cluster));
    cluster.run(1);
    expect(responses.flat()).toMatchObject([{ error: 'THROTTLING_QUOTA_EXCEEDED' }]);
    expect(responses[1000]).toHaveLength(1);
  });

  test("in cost: a voter's fetch is parked again once it has confirmed, while the leader waits for other voters", () => {
    let fetches = 0;
    const cluster = new TestCluster({
      voters: 5,
      observer: {
        effects: () => undefined,
        received: (_node, message) => (fetches += message.type === 'fetch' && !('error' in message) ? 1 : 0),
        responses: () => undefined,
      },
    });
    for (const node of cluster.nodes.values()) node.start();
    cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
    cluster.run(1000);
    const leader = cluster.leader?.id ?? 0;
    const others = [1, 2, 3, 4, 5].filter((id) => id !== leader);
    for (const other of others.slice(1)) cluster.network.isolate(leader, other);
    const responses: RaftResponse[] = [];
    fetches = 0;
    cluster.node(leader).serve({ type: 'readIndex', timeoutMs: 400 }, (response) => responses.push(response));
    cluster.run(410);
    expect(responses).toMatchObject([{ error: 'REQUEST_TIMED_OUT' }]);
    expect(fetches).toBeLessThan(4);
  });

  test('a cancelled request is dropped', () => {
    const cluster = loneLeader();
    const responses = read(cluster);
    cluster.node(3).input((raft) => {
      for (let requestId = 0; requestId < 1000; requestId += 1) raft.requestCancelled(requestId);
    });
    cluster.run(500);
    expect(responses).toEqual([]);
  });
});

test('a ReadIndex request with another cluster id is rejected', () => {
  const request = { type: 'readIndex', clusterId: 'other', timeoutMs: 100 } as const;
  expect(startedQuorum({ settleMs: 0 }).send(3, request).error).toBe('INCONSISTENT_CLUSTER_ID');
});
