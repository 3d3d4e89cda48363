import { offset } from '@milena/model';
import type { RaftRequest } from '../messages';
import { sampleRequests } from '../testing/sample-requests';
import { startedQuorum } from '../testing/started-quorum';
import { TestCluster } from '../testing/test-cluster';
import { testDirectory, testEndpoint } from '../testing/test-node';

const { addVoter: add, updateVoter: update } = sampleRequests;

/** Voters 1 to 3, of which 3 leads epoch 1, controller 4 that follows, and an observer 101. */
function quorum(source: 'static' | 'checkpoint' = 'checkpoint', autoJoin = false): TestCluster {
  return startedQuorum({ joiners: 1, observers: 1, source, autoJoin, settleMs: 600 });
}

describe('voter change validation', () => {
  test.each<[string, RaftRequest]>([
    ['INCONSISTENT_CLUSTER_ID', { ...add, clusterId: 'other' }],
    ['INVALID_REQUEST', { ...add, voter: { id: 4 } }],
    ['DUPLICATE_VOTER', { ...add, voter: { id: 1, directoryId: 'another' } }],
    ['INVALID_VOTER_KEY', { ...add, voter: { id: 4, directoryId: 'another' } }],
    ['VOTER_NOT_FOUND', { type: 'removeVoter', voter: { id: 1, directoryId: 'another' } }],
    ['VOTER_NOT_FOUND', { type: 'removeVoter', voter: { id: 4, directoryId: 'disk4' } }],
    ['FENCED_LEADER_EPOCH', { ...update, epoch: 0 }],
    ['UNKNOWN_LEADER_EPOCH', { ...update, epoch: 2 }],
    ['VOTER_NOT_FOUND', { ...update, voter: { id: 1, directoryId: 'another' } }],
    ['INVALID_REQUEST', { ...update, kraftVersions: { min: 0, max: 0 } }],
  ])('%s: %j', (error, request) => {
    const cluster = quorum();
    const end = cluster.node(3).log.endOffset();
    expect(cluster.send(3, request)).toMatchObject({ type: request.type, error });
    expect(cluster.node(3).log.endOffset()).toBe(end);
  });

  test.each<[string, RaftRequest]>([
    ['UNSUPPORTED_VERSION', add],
    ['UNSUPPORTED_VERSION', { type: 'removeVoter', voter: { id: 1, directoryId: 'disk1' } }],
    ['NONE', { ...update, endpoint: testEndpoint(2) }],
  ])('a static voter set never changes: %s to %j', (error, request) => {
    const cluster = quorum('static');
    const { voters } = cluster.node(3).raft ?? {};
    expect(cluster.node(3).raft?.kraftVersion).toBe(0);
    expect(cluster.send(3, request)).toMatchObject({ error });
    expect(cluster.node(3).raft?.voters).toBe(voters);
  });

  test('a non-leader returns the current leader', () => {
    const cluster = quorum();
    const response = cluster.send(1, add);
    expect(response).toMatchObject({ error: 'NOT_LEADER_OR_FOLLOWER', leaderId: 3, leaderEndpoint: testEndpoint(3) });
  });

  test('the only voter cannot be removed', () => {
    const cluster = new TestCluster({ voters: 1, source: 'checkpoint' });
    cluster.node(1).start();
    cluster.run(50);
    const request: RaftRequest = { type: 'removeVoter', voter: { id: 1, directoryId: 'disk1' } };
    expect(cluster.send(1, request)).toMatchObject({ error: 'INVALID_REQUEST' });
  });

  test('nothing changes before the leader has committed a record of its epoch', () => {
    const cluster = new TestCluster({ voters: 1, joiners: 1, source: 'checkpoint', flushMs: 1000 });
    cluster.node(1).start();
    cluster.run(100);
    expect(cluster.send(1, { ...add, voter: { id: 2, directoryId: 'disk2' } })).toMatchObject({
      error: 'REQUEST_TIMED_OUT',
      message: 'the leader has not committed a record of its epoch yet',
    });
  });
});

describe('the voter set', () => {
  test('KAFKA-20661: never gets an unreachable endpoint', () => {
    const cluster = quorum();
    const unreachable = { ...update, endpoint: { ...testEndpoint(1), port: 9999 } };
    expect(cluster.send(3, unreachable)).toMatchObject({ error: 'REQUEST_TIMED_OUT' });
    expect(cluster.node(3).raft?.voters.endpoint(1)).toEqual(testEndpoint(1));
  });

  test('KAFKA-17751, KAFKA-19605: a voter retries a failed UpdateVoter once per two fetch timeouts', () => {
    const cluster = quorum();
    const requested: number[] = [];
    const leader = cluster.node(3);
    cluster.network.peers.set(3, {
      isUp: () => true,
      incarnation: () => 1,
      serve: (request, reply) => {
        if (request.type !== 'updateVoter') return leader.serve(request, reply);
        requested.push(cluster.events.nowMs);
        reply({ type: 'updateVoter', error: 'REQUEST_TIMED_OUT', epoch: 1, leaderId: 3 });
      },
    });
    cluster.node(1).kill({ losesUnflushed: false });
    cluster.node(1).move(9094);
    cluster.node(1).start();
    cluster.run(20_000);
    expect(requested.length).toBe(5);
    expect(requested.slice(1).map((at, index) => Math.round(at - (requested[index] ?? 0)))).toEqual([
      4000, 4000, 4000, 4000,
    ]);
  });

  test('KAFKA-17604: a voter that was added is described with the endpoint it was added with', () => {
    const cluster = quorum();
    const moved = { ...testEndpoint(4), port: 9094 };
    cluster.node(4).kill({ losesUnflushed: false });
    cluster.node(4).move(moved.port);
    cluster.node(4).start();
    cluster.run(600);
    expect(cluster.send(3, { ...add, endpoint: moved })).toMatchObject({ error: 'NONE' });
    for (const id of [1, 3, 4]) expect(cluster.node(id).raft?.voters.endpoint(4)).toEqual(moved);
    const { voters } = cluster.node(3).raft?.describe() ?? {};
    expect(voters?.find(({ replica }) => replica.id === 4)).toMatchObject({ endpoint: moved });
  });

  test('of a snapshot is the last one written before its end offset', () => {
    const cluster = quorum();
    const { raft } = cluster.node(3);
    expect(cluster.send(3, add)).toMatchObject({ error: 'NONE' });
    expect(raft?.voters.ids).toEqual([1, 2, 3, 4]);
    expect(raft?.votersAt(offset(2))).toBeUndefined();
    expect(raft?.votersAt(offset(3))).toMatchObject({ kraftVersion: 1, voters: { ids: [1, 2, 3] } });
    expect(raft?.votersAt(offset(4))).toMatchObject({ kraftVersion: 1, voters: { ids: [1, 2, 3, 4] } });
  });

  test('a removed voter is described as an observer, and dropped after five minutes without a fetch', () => {
    const cluster = quorum();
    const request: RaftRequest = { type: 'removeVoter', voter: { id: 1, directoryId: 'disk1' } };
    expect(cluster.send(3, request)).toMatchObject({ error: 'NONE' });
    const reported = () => cluster.node(3).raft?.describe();
    const ids = (list: 'voters' | 'observers') => reported()?.[list].map(({ replica }) => replica.id);
    expect(reported()?.voters[0]).toMatchObject({
      replica: { id: 2, directoryId: 'disk2' },
      endpoint: testEndpoint(2),
    });
    expect([ids('voters'), ids('observers')]).toEqual([
      [2, 3],
      [1, 4, 101],
    ]);
    cluster.node(1).kill({ losesUnflushed: false });
    cluster.run(299_000);
    expect(ids('observers')).toEqual([1, 4, 101]);
    cluster.run(2000);
    expect(ids('observers')).toEqual([4, 101]);
  });

  test('an observer, which may be a voter without knowing it, grants pre-votes when its leader stops responding', () => {
    const cluster = quorum();
    const { raft, log } = cluster.node(4);
    const send = () =>
      cluster.send(4, {
        ...sampleRequests.vote,
        voter: { id: 4, directoryId: testDirectory(4) },
        epoch: raft?.leadership.epoch ?? 0,
        lastEpoch: log.lastEpoch(),
        lastOffset: log.endOffset(),
        preVote: true,
      });
    expect(send()).toMatchObject({ error: 'NONE', voteGranted: false });
    for (const id of [1, 2, 3]) cluster.node(id).kill({ losesUnflushed: false });
    cluster.run(1000);
    expect(send()).toMatchObject({ error: 'NONE', voteGranted: false });
    cluster.run(3000);
    expect(send()).toMatchObject({ error: 'NONE', voteGranted: true });
  });

  test('an observer without an endpoint does not auto-join and rejects a probe for another replica', () => {
    const cluster = quorum('checkpoint', true);
    cluster.run(2000);
    expect(cluster.leader?.raft?.voters.ids).toEqual([1, 2, 3, 4]);
    const probe: RaftRequest = { type: 'describeReplica', clusterId: 'test-cluster', replica: { id: 4 } };
    expect(cluster.send(101, probe)).toMatchObject({ error: 'INVALID_VOTER_KEY', replica: { id: 101 } });
    expect(cluster.send(4, probe)).toMatchObject({ error: 'NONE', kraftVersions: { min: 0, max: 1 } });
    const foreign = { ...probe, clusterId: 'other' };
    expect(cluster.send(4, foreign)).toMatchObject({ error: 'INCONSISTENT_CLUSTER_ID', leaderId: -1 });
  });
});

describe('the endpoints of observers', () => {
  const endpoints = (cluster: TestCluster) => {
    const response = cluster.send(3, { type: 'describeQuorum' });
    const observers = response.type === 'describeQuorum' ? response.observers : [];
    return observers.map(({ replica, endpoint }) => [replica.id, endpoint]);
  };

  test('the leader reports the endpoint of a controller, and none for a broker', () => {
    expect(endpoints(quorum())).toEqual([
      [4, testEndpoint(4)],
      [101, undefined],
    ]);
  });

  test('the leader ignores the endpoint of a sender that may not be a voter', () => {
    const cluster = quorum();
    const replica = { id: 5, directoryId: 'disk5' };
    const sender = { replica, endpoint: testEndpoint(5), isObserverOnly: true };
    cluster.send(3, { ...sampleRequests.fetch, ...sender, epoch: 1, maxWaitMs: 0 });
    expect(endpoints(cluster)).toContainEqual([5, undefined]);
  });
});

describe('a controller that wants to replace a voter with its own node id', () => {
  const replace = (cluster: TestCluster, id: number) => {
    const voter = { id, directoryId: testDirectory(id) };
    return cluster.send(cluster.leader!.id, { type: 'removeVoter', voter, onlyIfInactive: true }).error;
  };

  test('cannot remove a running follower or the leader', () => {
    const cluster = quorum();
    cluster.run(10_000);
    expect(replace(cluster, 1)).toBe('DUPLICATE_VOTER');
    expect(replace(cluster, 3)).toBe('DUPLICATE_VOTER');
  });

  test('cannot remove a voter that the leader has not heard because the leader itself stalled', () => {
    const cluster = quorum();
    cluster.events.skip(10_000);
    expect(replace(cluster, 1)).toBe('DUPLICATE_VOTER');
  });

  test.each([1, 3])('removes dead voter %i after two fetch timeouts, also under a new leader', (id) => {
    const cluster = quorum();
    cluster.run(10_000);
    cluster.node(id).kill({ losesUnflushed: false });
    cluster.run(3_000);
    expect(replace(cluster, id)).toBe('DUPLICATE_VOTER');
    cluster.run(1_500);
    expect(replace(cluster, id)).toBe('NONE');
  });
});
