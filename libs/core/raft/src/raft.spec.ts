import { offset, ZERO_OFFSET } from '@milena/model';
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  RaftRequest,
  RaftResponse,
  VoteRequest,
} from './messages';
import { sampleRequests } from './testing/sample-requests';
import { startedQuorum } from './testing/started-quorum';
import { TestCluster, testVoters } from './testing/test-cluster';
import { testEndpoint } from './testing/test-node';
import { encodeTextBatch } from './testing/transcripts/text-batches';

const { vote, fetch } = sampleRequests;

/** BeginQuorumEpoch for epoch 5, from voter 1 to voter 3. */
const begin: BeginQuorumEpochRequest = {
  type: 'beginQuorumEpoch',
  clusterId: 'test-cluster',
  voter: { id: 3 },
  leaderId: 1,
  epoch: 5,
  leaderEndpoint: testEndpoint(1),
};
/** EndQuorumEpoch for epoch 5, from voter 1 to voter 3. */
const end: EndQuorumEpochRequest = {
  type: 'endQuorumEpoch',
  clusterId: 'test-cluster',
  voter: { id: 3 },
  leaderId: 1,
  epoch: 5,
  preferredCandidates: [{ id: 3 }],
};

/** The largest epoch that fits in the int32 field. */
const ABSURD = 2 ** 31 - 1;

/** Three voters of which 3 leads epoch 1 with `<leaderChange> a` committed. */
function quorum(observers = 0): TestCluster {
  return startedQuorum({ observers, values: ['a'], settleMs: 100 });
}

describe('request validation order', () => {
  test.each<[string, RaftRequest]>([
    ['INCONSISTENT_CLUSTER_ID', { ...vote, clusterId: 'other', epoch: 99 }],
    ['INVALID_REQUEST', { ...vote, lastEpoch: 2 }],
    ['INVALID_REQUEST', { ...vote, preVote: true, lastEpoch: 3 }],
    ['FENCED_LEADER_EPOCH', { ...vote, epoch: 0, lastEpoch: 0, preVote: true }],
    ['INVALID_VOTER_KEY', { ...vote, voter: { id: 2 } }],
    ['INCONSISTENT_CLUSTER_ID', { ...fetch, clusterId: 'other' }],
    ['FENCED_LEADER_EPOCH', { ...fetch, epoch: 0 }],
    ['UNKNOWN_LEADER_EPOCH', { ...fetch, epoch: 2 }],
    ['INVALID_REQUEST', { ...fetch, lastFetchedEpoch: 2 }],
    ['INVALID_REQUEST', { ...fetch, replica: { id: 3 } }],
    ['INCONSISTENT_CLUSTER_ID', { type: 'describeQuorum', clusterId: 'other' }],
    ['INCONSISTENT_CLUSTER_ID', { ...begin, clusterId: 'other', epoch: 0, voter: { id: 1 } }],
    ['FENCED_LEADER_EPOCH', { ...begin, epoch: 0, voter: { id: 1 } }],
    ['INVALID_VOTER_KEY', { ...begin, voter: { id: 1 } }],
    ['INCONSISTENT_CLUSTER_ID', { ...end, clusterId: 'other', epoch: 0, voter: { id: 1 } }],
    ['FENCED_LEADER_EPOCH', { ...end, epoch: 0, voter: { id: 1 } }],
    ['INVALID_VOTER_KEY', { ...end, voter: { id: 1 } }],
  ])('%s', (error, request) => {
    const cluster = quorum();
    expect(cluster.send(3, request).error).toBe(error);
  });

  test.each<[string, RaftRequest]>([
    ['vote', { ...vote, epoch: ABSURD }],
    ['vote addressed to another voter', { ...vote, voter: { id: 2 }, epoch: ABSURD, preVote: true }],
    ['begin', { ...begin, epoch: ABSURD }],
    ['end', { ...end, epoch: ABSURD }],
  ])('rejects an implausibly high epoch: %s', (_, request) => {
    const cluster = quorum();
    const before = cluster.node(3).raft?.leadership;
    expect(cluster.send(3, request)).toMatchObject({ error: 'INVALID_REQUEST', epoch: 1 });
    expect(cluster.node(3).raft?.leadership).toEqual(before);
  });

  test('ignores an implausible epoch in a response, but a new replica accepts the high epoch of an old quorum', () => {
    const cluster = quorum();
    const response = (epoch: number): RaftResponse => {
      return { type: 'vote', error: 'NONE', epoch, leaderId: -1, voteGranted: true };
    };
    cluster.node(2).raft?.response(999, response(ABSURD));
    expect(cluster.node(2).raft?.leadership.epoch).toBe(1);
    cluster.node(2).raft?.response(999, response(2_000_000));
    expect(cluster.node(2).raft?.leadership.epoch).toBe(2_000_000);
  });

  test('DescribeQuorum works without a cluster id', () => {
    const cluster = quorum();
    expect(cluster.send(3, { type: 'describeQuorum' }).error).toBe('NONE');
  });

  test.each<[string, RaftRequest]>([
    ['vote', { ...vote, epoch: 99 }],
    ['begin', begin],
    ['end', end],
  ])('%s from another cluster reveals nothing and changes nothing', (_, request) => {
    const cluster = quorum();
    const before = cluster.node(3).raft?.leadership;
    const response = cluster.send(3, { ...request, clusterId: 'other' });
    expect(response).toEqual({
      type: request.type,
      error: 'INCONSISTENT_CLUSTER_ID',
      epoch: 0,
      leaderId: -1,
      ...(request.type === 'vote' && { voteGranted: false }),
    });
    expect(before).toMatchObject({ role: 'leader', epoch: 1 });
    expect(cluster.node(3).raft?.leadership).toEqual(before);
  });

  test.each<[string, RaftRequest]>([
    ['begin', begin],
    ['end', end],
  ])('%s with the right cluster id is accepted', (_, request) => {
    const cluster = quorum();
    expect(cluster.send(3, request)).toMatchObject({ error: 'NONE' });
    expect(cluster.node(3).raft?.leadership.epoch).toBeGreaterThanOrEqual(5);
  });

  test('a non-leader returns the current leader', () => {
    const cluster = quorum();
    const response = cluster.send(2, { ...fetch, replica: { id: 101 } });
    expect(response).toMatchObject({ error: 'NOT_LEADER_OR_FOLLOWER', leaderId: 3, leaderEndpoint: testEndpoint(3) });
  });
});

describe('votes', () => {
  test('a voter grants one vote per epoch, and grants it again to the same candidate', () => {
    const cluster = quorum();
    const node = cluster.node(2);
    const request = { ...vote, voter: { id: 2 }, epoch: 5 };
    expect(cluster.send(node.id, request)).toMatchObject({ voteGranted: true, epoch: 5 });
    expect(cluster.send(node.id, request)).toMatchObject({ voteGranted: true });
    expect(cluster.send(node.id, { ...request, candidate: { id: 3 } })).toMatchObject({ voteGranted: false });
    expect(cluster.send(node.id, { ...request, candidate: { id: 1, directoryId: 'x' } })).toMatchObject({
      voteGranted: true,
    });
    expect(node.file).toMatchObject({ leaderEpoch: 5, votedId: 1 });
  });

  test('a repeated Vote request is rejected if the candidate has lost part of its log', () => {
    const cluster = quorum();
    const node = cluster.node(2);
    const request = { ...vote, voter: { id: 2 }, epoch: 5 };
    expect(cluster.send(node.id, request)).toMatchObject({ voteGranted: true, epoch: 5 });
    expect(cluster.send(node.id, { ...request, lastOffset: ZERO_OFFSET })).toMatchObject({ voteGranted: false });
    expect(cluster.send(node.id, request)).toMatchObject({ voteGranted: true });
  });

  test('the leader and its fetching followers reject a pre-vote, which does not raise the epoch', () => {
    const cluster = quorum();
    for (const id of [2, 3]) {
      const request: VoteRequest = { ...vote, voter: { id }, epoch: 1, preVote: true };
      expect(cluster.send(id, request)).toMatchObject({ voteGranted: false, epoch: 1, leaderId: 3 });
    }
  });
});

describe('a leader that crashed before it persisted its leadership', () => {
  it.each([
    ['requests no votes in that epoch if it had appended', 0, 'unattached'],
    ['is still a candidate if it had not appended', 1, 'candidate'],
  ])('%s', (_when, epochsAhead, role) => {
    const cluster = quorum();
    const leader = cluster.node(3);
    leader.kill({ losesUnflushed: false });
    for (const id of [1, 2]) cluster.network.isolate(3, id);
    leader.file = {
      leaderId: -1,
      leaderEpoch: 1 + epochsAhead,
      votedId: 3,
      votedDirectoryId: leader.file.votedDirectoryId,
    };
    leader.start();
    expect(leader.raft?.leadership).toMatchObject({ role, epoch: 1 + epochsAhead });
  });
});

describe('fetches', () => {
  test('a parked fetch completes on an append, on a new high watermark and when its wait expires', () => {
    const cluster = quorum();
    cluster.run(50);
    const leader = cluster.node(3);
    const responses: RaftResponse[] = [];
    const park = () => {
      const request = { ...fetch, replica: { id: 101 }, fetchOffset: leader.log.endOffset(), maxWaitMs: 300 };
      leader.serve({ ...request, highWatermark: leader.raft?.highWatermark ?? ZERO_OFFSET }, (response) => {
        responses.push(response);
      });
    };
    park();
    leader.append(['b']);
    expect(responses).toMatchObject([{ error: 'NONE', highWatermark: 2 }]);
    park();
    cluster.run(20);
    expect(responses[1]).toMatchObject({ error: 'NONE', highWatermark: 3 });
    park();
    cluster.run(299);
    expect(responses).toHaveLength(2);
    cluster.run(1);
    expect(responses[2]).toMatchObject({ error: 'NONE', highWatermark: 3 });
  });

  test('a resigning leader fails its parked fetches', () => {
    const cluster = quorum();
    const leader = cluster.node(3);
    let reply: RaftResponse | undefined;
    leader.serve({ ...fetch, replica: { id: 101 }, highWatermark: offset(2), maxWaitMs: 500 }, (response) => {
      reply = response;
    });
    leader.input((raft) => {
      raft.resign(1);
    });
    expect(reply).toMatchObject({ error: 'NOT_LEADER_OR_FOLLOWER', leaderId: -1 });
  });

  test.each([
    ['corrupt', { baseOffset: 2, epoch: 1, values: ['x'], isCorrupt: true }],
    ['of a later epoch', { baseOffset: 2, epoch: 2, values: ['x'] }],
    ['of an earlier epoch', { baseOffset: 2, epoch: 0, values: ['x'] }],
    ['at another offset', { baseOffset: 3, epoch: 1, values: ['x'] }],
  ])('a batch %s is not appended, and those before it are', (_, bad) => {
    const cluster = quorum();
    const good = { baseOffset: 2, epoch: 1, values: ['good'] };
    const shifted = { ...bad, baseOffset: bad.baseOffset + 1 };
    const follower = cluster.node(1);
    cluster.node(3).kill({ losesUnflushed: false });
    const records = Buffer.concat([encodeTextBatch(good), encodeTextBatch(shifted)]);
    respondToNextFetch(cluster, records);
    cluster.run(6);
    expect(follower.log.contents.at(-1)).toEqual(good);
  });
});

/** Makes node 3 respond to fetches with these records, like a faulty leader of epoch 1. */
function respondToNextFetch(cluster: TestCluster, records: Buffer): void {
  cluster.network.peers.set(3, {
    isUp: () => true,
    incarnation: () => 99,
    serve: (request, reply) => {
      if (request.type !== 'fetch' || request.replica.id !== 1) return;
      reply({ type: 'fetch', error: 'NONE', epoch: 1, leaderId: 3, logStartOffset: ZERO_OFFSET, records });
    },
  });
  cluster.node(1).kill({ losesUnflushed: false });
  cluster.node(1).start();
}

describe('appends', () => {
  test('only the leader of the epoch appends', () => {
    const cluster = quorum();
    const encode = () => encodeTextBatch({ baseOffset: 2, epoch: 1, values: ['x'] });
    expect(cluster.node(1).raft?.append(1, encode)).toMatchObject({ ok: false, error: { code: 'NOT_CONTROLLER' } });
    expect(cluster.node(3).raft?.append(0, encode)).toMatchObject({ ok: false, error: { code: 'NOT_CONTROLLER' } });
    expect(cluster.node(3).raft?.append(1, encode)).toEqual({ ok: true, value: { baseOffset: 2, lastOffset: 2 } });
  });

  test('a leader rejects appends beyond its limit of uncommitted records', () => {
    const cluster = new TestCluster({ voters: 1, flushMs: 1000, settings: { uncommittedRecordsMax: 3 } });
    const node = cluster.node(1);
    node.start();
    expect(node.append(['a', 'b'])).toBe('appended at 1');
    expect(node.append(['c'])).toBe('THROTTLING_QUOTA_EXCEEDED');
    cluster.run(1000);
    expect(node.append(['c'])).toBe('appended at 3');
  });
});

describe('describe', () => {
  test('a replica is caught up when it reaches the log end, or the log end as of its previous fetch', () => {
    const cluster = quorum(1);
    const leader = cluster.node(3);
    cluster.network.isolate(101, 3);
    cluster.run(1000);
    const reported = () => leader.raft?.describe().observers.find(({ replica }) => replica.id === 101);
    const caughtUp = reported()?.lastCaughtUpTimestamp;
    leader.append(['b']);
    cluster.send(leader.id, { ...fetch, replica: { id: 101 } });
    const fetchedAt = reported()?.lastFetchTimestamp ?? 0;
    expect(reported()).toMatchObject({ logEndOffset: 2, lastCaughtUpTimestamp: expect.any(Number) });
    expect(reported()?.lastCaughtUpTimestamp).toBeGreaterThanOrEqual(caughtUp ?? 0);
    leader.append(['c']);
    cluster.send(leader.id, { ...fetch, replica: { id: 101 }, fetchOffset: offset(3) });
    expect(reported()).toMatchObject({ logEndOffset: 3, lastCaughtUpTimestamp: fetchedAt });
  });

  test('DescribeQuorum shows the software version of the last fetch, and none after a rollback to a build that sends none', () => {
    const cluster = quorum();
    const versionAfterFetch = (reported: { softwareVersion?: string }) => {
      cluster.send(3, { ...fetch, ...reported });
      return cluster
        .node(3)
        .raft?.describe()
        .voters.map(({ softwareVersion }) => softwareVersion);
    };
    expect(versionAfterFetch({ softwareVersion: '1.0.0' })).toEqual(['1.0.0', undefined, undefined]);
    expect(versionAfterFetch({ softwareVersion: '1.1.0' })).toEqual(['1.1.0', undefined, undefined]);
    expect(versionAfterFetch({})).toEqual([undefined, undefined, undefined]);
  });

  test('a single voter that resigns is re-elected in a later epoch', () => {
    const cluster = new TestCluster({ voters: 1 });
    const node = cluster.node(1);
    node.start();
    cluster.run(10);
    node.input((raft) => {
      raft.resign(1);
    });
    expect(node.raft?.leadership).toMatchObject({ role: 'leader', epoch: 3 });
  });
});

describe('voter sets in the log', () => {
  test('only the first leader writes the bootstrap voters, and a restart restores them from the log', () => {
    const cluster = new TestCluster({ voters: 3, seed: 1, source: 'checkpoint' });
    for (const node of cluster.nodes.values()) node.start();
    cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
    const first = cluster.leader;
    expect(first?.log.contents[0]?.values).toEqual(['<leaderChange>', '<kraftVersion>', '<voters>']);
    cluster.run(20);
    first?.kill({ losesUnflushed: true });
    cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
    expect(cluster.leader?.log.contents.at(-1)?.values).toEqual(['<leaderChange>']);
    first?.start();
    expect(first?.raft?.voters.voters).toEqual(testVoters(3, 'checkpoint').voters);
  });
});
