import { offset, type Offset } from '@milena/model';
import type { RaftRequest, RaftResponse } from './messages';
import type { RaftEffects } from './raft-effects';
import { sampleRequests } from './testing/sample-requests';
import { startedQuorum } from './testing/started-quorum';
import { TestCluster, testVoter, type TestClusterOptions } from './testing/test-cluster';
import { testEndpoint, type TestNode } from './testing/test-node';
import { encodeTextBatch } from './testing/transcripts/text-batches';

/*
 * Regression tests for Kafka bugs that a rule of the state machine prevents and that no transcript covers.
 * testdata/README.md lists the ones that are tested elsewhere.
 */

const { vote, fetch } = sampleRequests;

/** Three voters of which 3 leads epoch 1 with `<leaderChange> a` committed. */
function quorum(options: Partial<TestClusterOptions> = {}): TestCluster {
  return startedQuorum({ ...options, values: ['a'], settleMs: 100 });
}

/**
 * Replaces a node with a script that responds with the value of `result`, if any. Returns the requests that it
 * receives.
 */
function script(
  cluster: TestCluster,
  id: number,
  result: (request: RaftRequest) => RaftResponse | undefined = () => undefined,
): RaftRequest[] {
  const received: RaftRequest[] = [];
  cluster.network.peers.set(id, {
    isUp: () => true,
    incarnation: () => 1,
    serve: (request, reply) => {
      received.push(request);
      const response = result(request);
      if (response !== undefined) reply(response);
    },
  });
  return received;
}

describe('a leader that resigned', () => {
  function resigned(): TestCluster {
    const cluster = quorum();
    for (const id of [1, 2]) cluster.network.isolate(3, id);
    cluster.node(3).input((raft) => {
      raft.resign(1);
    });
    expect(cluster.node(3).raft?.leadership.role).toBe('resigned');
    return cluster;
  }

  test('KAFKA-10661: stops serving its epoch and moves on to the next', () => {
    const cluster = resigned();
    expect(cluster.send(3, fetch)).toMatchObject({ error: 'NOT_LEADER_OR_FOLLOWER', leaderId: -1 });
    cluster.runUntil(() => cluster.node(3).raft?.leadership.role !== 'resigned');
    expect(cluster.node(3).raft?.leadership).toMatchObject({ epoch: 2, leaderId: undefined });
  });

  test('KAFKA-12607: grants its vote in a later epoch, and a pre-vote in its own', () => {
    const cluster = resigned();
    const preVote = { ...vote, epoch: 1, preVote: true };
    expect(cluster.send(3, preVote)).toMatchObject({ error: 'NONE', voteGranted: true, epoch: 1 });
    expect(cluster.send(3, vote)).toMatchObject({ error: 'NONE', voteGranted: true, epoch: 2 });
  });

  test('KAFKA-17333: is not reported as the leader', () => {
    const cluster = resigned();
    expect(cluster.node(3).raft?.leadership).toMatchObject({ leaderId: undefined, epochStartOffset: undefined });
  });
});

test('KAFKA-15345: the leader of an empty log reports its epoch start offset and commits past it', () => {
  const cluster = new TestCluster({ voters: 1 });
  cluster.node(1).start();
  cluster.run(10);
  expect(cluster.node(1).raft?.leadership.epochStartOffset).toBe(0);
  expect(cluster.node(1).raft?.highWatermark).toBe(1);
});

describe('which replicas flush', () => {
  function flushesOf(
    id: number,
    options: Partial<TestClusterOptions>,
  ): { cluster: TestCluster; flushes: RaftEffects[] } {
    const flushes: RaftEffects[] = [];
    const observer = {
      effects: (node: TestNode, effects: RaftEffects) => {
        if (node.id === id && effects.flush !== undefined) flushes.push(effects);
      },
      received: () => undefined,
      responses: () => undefined,
    };
    return { cluster: quorum({ ...options, observer }), flushes };
  }

  test('KAFKA-13884: an observer that can never vote appends without a flush', () => {
    const { cluster, flushes } = flushesOf(101, { observers: 1 });
    expect(cluster.node(101).log.endOffset()).toBe(2);
    expect(flushes).toEqual([]);
  });

  test('KAFKA-17332: a controller that may become a voter flushes before its next fetch', () => {
    const { cluster, flushes } = flushesOf(4, { joiners: 1, joinerFlushMs: 500, source: 'checkpoint' });
    const known = (): Offset | undefined =>
      cluster.leader?.raft?.describe().observers.find(({ replica }) => replica.id === 4)?.logEndOffset;
    const before = known();
    cluster.leader?.append(['b']);
    cluster.run(300);
    expect(cluster.node(4).log.endOffset()).toBeGreaterThan(before ?? 0);
    expect(known()).toBe(before);
    cluster.run(2000);
    expect(known()).toBe(cluster.leader?.log.endOffset());
    expect(flushes.length).toBeGreaterThan(0);
  });
});

test('KAFKA-15100: a parked fetch gets exactly one response when the leader resigns, and none when its wait expires', () => {
  const cluster = quorum();
  const leader = cluster.node(3);
  const responses: RaftResponse[] = [];
  leader.serve({ ...fetch, replica: { id: 101 }, highWatermark: offset(2), maxWaitMs: 300 }, (response) => {
    responses.push(response);
  });
  leader.input((raft) => {
    raft.resign(1);
  });
  cluster.run(1000);
  expect(responses).toMatchObject([{ error: 'NOT_LEADER_OR_FOLLOWER' }]);
});

describe('check-quorum', () => {
  test('KAFKA-15489: a leader resigns when only one of the four other voters fetches', () => {
    const cluster = new TestCluster({ voters: 5, seed: 1 });
    for (const node of cluster.nodes.values()) node.start();
    cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
    cluster.run(100);
    const leader = cluster.node(cluster.leader?.id ?? 0);
    const [, ...cutOff] = [1, 2, 3, 4, 5].filter((id) => id !== leader.id);
    for (const id of cutOff) {
      cluster.network.isolate(leader.id, id);
      cluster.node(id).kill({ losesUnflushed: false });
    }
    cluster.run(2900);
    expect(leader.raft?.leadership.role).toBe('leader');
    cluster.run(300);
    expect(leader.raft?.leadership.role).not.toBe('leader');
  });

  test('KAFKA-16144: a single voter never fails check-quorum', () => {
    const cluster = new TestCluster({ voters: 1 });
    cluster.node(1).start();
    cluster.run(100_000);
    expect(cluster.node(1).raft?.leadership).toMatchObject({ role: 'leader', epoch: 1 });
  });
});

test('KAFKA-16926, KAFKA-16536: BeginQuorumEpoch is repeated indefinitely, but only to voters that do not fetch', () => {
  const cluster = quorum();
  cluster.node(2).kill({ losesUnflushed: false });
  const received = script(cluster, 2, ({ type }) =>
    type === 'beginQuorumEpoch' ? { type, error: 'NONE', epoch: 1, leaderId: 3 } : undefined,
  );
  let reportedFetching = 0;
  const real = cluster.network.peers.get(1);
  if (real === undefined) throw new Error('no peer 1');
  cluster.network.peers.set(1, {
    isUp: () => real.isUp(),
    incarnation: () => real.incarnation(),
    serve: (request, reply) => {
      if (request.type === 'beginQuorumEpoch') reportedFetching += 1;
      real.serve(request, reply);
    },
  });
  cluster.run(10_000);
  expect(reportedFetching).toBe(0);
  const reported = received.filter(({ type }) => type === 'beginQuorumEpoch').length;
  expect(reported).toBeGreaterThanOrEqual(9);
  expect(reported).toBeLessThanOrEqual(11);
});

describe('KAFKA-17067: only a voter starts an election', () => {
  test('an observer never starts one', () => {
    const cluster = new TestCluster({ voters: 3, observers: 1 });
    cluster.node(101).start();
    cluster.run(60_000);
    expect(cluster.node(101).raft?.leadership).toMatchObject({ role: 'unattached', epoch: 0 });
  });

  test("a node with a voter's id but another directory id never starts one (KAFKA-17426)", () => {
    const cluster = new TestCluster({ voters: 3, source: 'checkpoint' });
    const node = cluster.node(1);
    node.self = { id: 1, directoryId: 'another-directory' };
    node.start();
    cluster.run(60_000);
    expect(node.raft?.leadership).toMatchObject({ role: 'unattached', epoch: 0 });
  });
});

describe('KAFKA-17426: a replica is identified by node id and directory id', () => {
  test('a request addressed to the previous directory id is rejected', () => {
    const cluster = quorum({ source: 'checkpoint' });
    const voter = { id: 1, directoryId: 'another-directory' };
    const response = (request: RaftRequest) => cluster.send(1, request).error;
    const leaderEndpoint = testEndpoint(3);
    const begin = { clusterId: 'test-cluster', voter, leaderId: 3, epoch: 1 } as const;
    expect(response({ ...begin, type: 'beginQuorumEpoch', leaderEndpoint })).toBe('INVALID_VOTER_KEY');
    expect(response({ ...begin, type: 'endQuorumEpoch', preferredCandidates: [] })).toBe('INVALID_VOTER_KEY');
    expect(response({ ...vote, voter })).toBe('INVALID_VOTER_KEY');
  });

  test("fetches with a voter's id but another directory id do not advance the high watermark", () => {
    const cluster = quorum({ source: 'checkpoint' });
    const leader = cluster.node(3);
    const before = leader.raft?.highWatermark;
    for (const id of [1, 2]) cluster.node(id).kill({ losesUnflushed: false });
    leader.append(['b']);
    cluster.run(50);
    const replica = { id: 1, directoryId: 'another-directory' };
    cluster.send(leader.id, { ...fetch, replica, fetchOffset: leader.log.endOffset() });
    expect(leader.raft?.highWatermark).toBe(before);
    cluster.send(leader.id, { ...fetch, replica: testVoter(1, 'checkpoint').key, fetchOffset: leader.log.endOffset() });
    expect(leader.raft?.highWatermark).toBe(leader.log.endOffset());
  });
});

test('KAFKA-18345: a candidate that keeps losing waits for its election timeout each time', () => {
  const cluster = new TestCluster({ voters: 3, seed: 1 });
  const facts = { error: 'NONE', leaderId: -1 } as const;
  for (const id of [2, 3]) {
    script(cluster, id, (request) => {
      if (request.type !== 'vote') return undefined;
      return { type: 'vote', ...facts, epoch: request.epoch, voteGranted: request.preVote };
    });
  }
  cluster.node(1).start();
  cluster.run(20_000);
  const { epoch } = cluster.node(1).raft?.leadership ?? {};
  expect(epoch).toBeGreaterThan(10);
  // Eager attempts at the start, then one epoch in each timeout of 1 to 2 s.
  expect(epoch).toBeLessThanOrEqual(8 + 20);
});

describe('KAFKA-18723: records fetched in one epoch are not appended in another', () => {
  const records = encodeTextBatch({ baseOffset: 2, epoch: 1, values: ['stale'] });

  test('records that arrive after their leader was replaced are dropped', () => {
    const cluster = quorum();
    const follower = cluster.node(1);
    let respondToFetch: ((response: RaftResponse) => void) | undefined;
    cluster.node(3).kill({ losesUnflushed: false });
    cluster.node(2).kill({ losesUnflushed: false });
    follower.kill({ losesUnflushed: false });
    cluster.network.peers.set(3, {
      isUp: () => true,
      incarnation: () => 1,
      serve: (request, reply) => {
        if (request.type === 'fetch') respondToFetch = reply;
      },
    });
    follower.start();
    cluster.run(5);
    const begin = { type: 'beginQuorumEpoch', clusterId: 'test-cluster', voter: { id: 1 } } as const;
    cluster.send(follower.id, { ...begin, leaderId: 2, epoch: 2, leaderEndpoint: testEndpoint(2) });
    respondToFetch?.({ type: 'fetch', error: 'NONE', epoch: 1, leaderId: 3, logStartOffset: offset(0), records });
    cluster.run(5);
    expect(follower.raft?.leadership).toMatchObject({ epoch: 2, leaderId: 2 });
    expect(follower.log.endOffset()).toBe(2);
  });
});

test('KAFKA-19354: an observer whose leader does not respond tries another node once, then the leader again', () => {
  let triedOtherNodes = 0;
  const received = (node: TestNode, message: RaftRequest | RaftResponse) => {
    if (node.id < 3 && message.type === 'fetch' && 'replica' in message && message.replica.id === 101)
      triedOtherNodes += 1;
  };
  const cluster = quorum({
    observers: 1,
    observer: { effects: () => undefined, responses: () => undefined, received },
  });
  triedOtherNodes = 0;
  cluster.network.isolate(101, 3);
  cluster.run(20_000);
  // Each fetch to the unresponsive leader takes 2 s to time out.
  expect(triedOtherNodes).toBeGreaterThanOrEqual(5);
  expect(triedOtherNodes).toBeLessThanOrEqual(10);
  cluster.leader?.append(['b']);
  cluster.network.heal();
  cluster.run(2500);
  expect(cluster.node(101).raft?.highWatermark).toBe(3);
});

test('KAFKA-12181: the leader accepts a lower fetch offset from a voter', () => {
  const cluster = quorum();
  const leader = cluster.node(3);
  for (const id of [1, 2]) cluster.node(id).kill({ losesUnflushed: false });
  const voter = () => leader.raft?.describe().voters.find(({ replica }) => replica.id === 1);
  expect(voter()?.logEndOffset).toBe(2);
  cluster.send(leader.id, { ...fetch, fetchOffset: offset(0), lastFetchedEpoch: 0 });
  expect(voter()?.logEndOffset).toBe(0);
  expect(leader.raft?.highWatermark).toBe(2);
});

describe('KAFKA-14240: startup validates the log against the snapshots', () => {
  test('fails if no snapshot covers the records before the log start offset', () => {
    const node = new TestCluster({ voters: 3 }).node(1);
    node.log.append(encodeTextBatch({ baseOffset: 0, epoch: 1, values: ['a', 'b'] }));
    node.log.cleanTo({ offset: offset(2), epoch: 1 });
    expect(() => {
      node.start();
    }).toThrow('a log that starts above offset 0 must have a snapshot');
  });

  test('fails if the log does not continue the latest snapshot', () => {
    const node = new TestCluster({ voters: 3 }).node(1);
    node.log.append(encodeTextBatch({ baseOffset: 0, epoch: 1, values: ['a', 'b'] }));
    node.log.makeSnapshot(offset(2));
    node.log.truncateTo(offset(0));
    node.log.recover = () => undefined;
    expect(() => {
      node.start();
    }).toThrow('the log must continue from the latest snapshot');
  });
});
