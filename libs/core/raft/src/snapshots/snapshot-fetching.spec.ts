import { offset, ZERO_OFFSET, type OffsetAndEpoch } from '@milena/model';
import type { FetchResponse, FetchSnapshotResponse, RaftRequest, RaftResponse } from '../messages';
import { TestCluster, testVoter, type TestClusterOptions } from '../testing/test-cluster';
import type { TestNode } from '../testing/test-node';
import { encodeTextBatch } from '../testing/transcripts/text-batches';
import { encodeTextSnapshot } from '../testing/transcripts/text-snapshot';

const id: OffsetAndEpoch = { offset: offset(5), epoch: 2 };
const facts = { error: 'NONE', epoch: 4, leaderId: 3 } as const;
const records = ['1:a', '1:b', '1:c', '2:d', '2:e'];
const file = encodeTextSnapshot({ id, maker: 3, voters: undefined, records });

function fetched(more: Partial<FetchResponse> = {}): FetchResponse {
  return { type: 'fetch', ...facts, logStartOffset: ZERO_OFFSET, records: Buffer.alloc(0), ...more };
}

function piece(position: number, length: number, more: Partial<FetchSnapshotResponse> = {}): FetchSnapshotResponse {
  const bytes = file.subarray(position, position + length);
  return { type: 'fetchSnapshot', ...facts, snapshotId: id, size: file.length, position, bytes, ...more };
}

/** Voter 1 of three follows a scripted leader 3 of epoch 4; voter 2 is down. */
class Follower {
  readonly cluster: TestCluster;
  readonly node: TestNode;
  /** The requests that the follower sent, oldest first: `fetch 0` or `piece 20`. */
  readonly requested: string[] = [];

  constructor(
    script: (request: RaftRequest, requested: readonly string[]) => RaftResponse | undefined,
    { log = [], flushMs = 1 }: Pick<TestClusterOptions, 'flushMs'> & { readonly log?: readonly number[] } = {},
  ) {
    const settings = { requestTimeoutMs: 300 };
    this.cluster = new TestCluster({ voters: 3, seed: 1, flushMs, settings });
    this.node = this.cluster.node(1);
    for (const [baseOffset, epoch] of log.entries()) {
      this.node.log.append(encodeTextBatch({ baseOffset, epoch, values: ['own'] }));
    }
    this.node.log.beginFlush()();
    this.node.file = { leaderEpoch: 4, leaderId: 3, votedId: -1, votedDirectoryId: this.node.file.votedDirectoryId };
    this.cluster.network.peers.set(3, {
      isUp: () => true,
      incarnation: () => 1,
      serve: (request, reply) => {
        if (request.type === 'fetch') this.requested.push(`fetch ${request.fetchOffset}`);
        if (request.type === 'fetchSnapshot') this.requested.push(`piece ${request.position}`);
        const response = script(request, this.requested);
        if (response !== undefined) reply(response);
      },
    });
    this.node.start();
  }
}

/**
 * Responds to the first fetch with the snapshot id, to later fetches with no records, and to FetchSnapshot with `give`.
 */
function offering(give: (position: number, requested: readonly string[]) => RaftResponse | undefined) {
  return (request: RaftRequest, requested: readonly string[]): RaftResponse | undefined => {
    if (request.type === 'fetchSnapshot') return give(request.position, requested);
    if (request.type !== 'fetch') return undefined;
    return request.fetchOffset < id.offset ? fetched({ snapshotId: id }) : undefined;
  };
}

test('fetches the chunks in order, then the records after the snapshot', () => {
  const follower = new Follower(offering((position) => piece(position, 50)));
  follower.cluster.run(60);
  expect(follower.requested).toEqual(['fetch 0', 'piece 0', 'piece 50', 'fetch 5']);
  expect(follower.node.log.history()).toEqual(records);
  expect(follower.node.raft?.highWatermark).toBe(5);
});

test('a voter does not fetch past a snapshot until the snapshot is durably installed', () => {
  const follower = new Follower(
    offering((position) => piece(position, 100)),
    { flushMs: 100 },
  );
  follower.cluster.run(290);
  expect(follower.requested).toEqual(['fetch 0', 'piece 0']);
  follower.cluster.run(30);
  expect(follower.requested).toEqual(['fetch 0', 'piece 0', 'fetch 5']);
});

test('the flushed offset of a longer previous log does not apply to records after the snapshot', () => {
  const behind = encodeTextBatch({ baseOffset: 5, epoch: 4, values: ['new'] });
  const script = (request: RaftRequest): RaftResponse | undefined => {
    if (request.type === 'fetchSnapshot') return piece(request.position, 100);
    if (request.type !== 'fetch' || request.fetchOffset === 6) return undefined;
    return fetched(request.fetchOffset === 7 ? { snapshotId: id } : { records: behind });
  };
  const follower = new Follower(script, { flushMs: 100, log: [1, 1, 1, 1, 1, 1, 1] });
  follower.cluster.runUntil(() => follower.requested.at(-1) === 'fetch 5');
  follower.cluster.run(90);
  expect(follower.requested.slice(2)).toEqual(['fetch 5']);
});

test('resumes at the last received byte after a chunk is lost', () => {
  const follower = new Follower(
    offering((position, requested) => (requested.length === 3 ? undefined : piece(position, 50))),
  );
  follower.cluster.run(1000);
  expect(follower.requested.filter((what) => what.startsWith('piece'))).toEqual(['piece 0', 'piece 50', 'piece 50']);
  expect(follower.node.log.history()).toEqual(records);
});

describe('a mismatched response abandons the download', () => {
  test.each<[string, Partial<FetchSnapshotResponse>]>([
    ['with another position', { position: 10 }],
    ['with another snapshot id', { snapshotId: { ...id, epoch: 1 } }],
    ['with a changed snapshot size', { size: file.length + 1 }],
    ['with bytes beyond the snapshot size', { bytes: Buffer.alloc(file.length) }],
    ['with an empty chunk', { bytes: Buffer.alloc(0) }],
    ['SNAPSHOT_NOT_FOUND', { error: 'SNAPSHOT_NOT_FOUND' }],
    ['POSITION_OUT_OF_RANGE', { error: 'POSITION_OUT_OF_RANGE' }],
  ])('%s', (_, wrong) => {
    const follower = new Follower(
      offering((position, requested) => piece(position, 50, requested.length === 3 ? wrong : {})),
    );
    follower.cluster.run(100);
    const again = ['fetch 0', 'piece 0', 'piece 50', 'fetch 5'];
    expect(follower.requested).toEqual(['fetch 0', 'piece 0', 'piece 50', ...again]);
    expect(follower.node.log.history()).toEqual(records);
  });
});

test('a corrupt snapshot is fetched again', () => {
  const corrupt = Buffer.from(file.toString().replace('3 2:d', '2 2:d'));
  const follower = new Follower(
    offering((position, requested) => piece(position, 100, requested.length === 2 ? { bytes: corrupt } : {})),
  );
  follower.cluster.run(60);
  expect(follower.requested).toHaveLength(2); // the leader gets time to check its own copy
  follower.cluster.run(1000);
  expect(follower.requested).toEqual(['fetch 0', 'piece 0', 'fetch 0', 'piece 0', 'fetch 5']);
  expect(follower.node.log.history()).toEqual(records);
});

test('a partial download survives a fetch timeout if the leader stays the same', () => {
  const follower = new Follower(
    offering((position, requested) =>
      requested.length >= 3 && requested.length < 5 ? undefined : piece(position, 50),
    ),
  );
  // Longer than the fetch timeout: the follower starts a pre-vote, gets no votes, and returns to its leader.
  follower.cluster.run(9000);
  expect(follower.requested.filter((what) => what === 'piece 0')).toHaveLength(1);
  expect(follower.node.log.history()).toEqual(records);
});

test('the snapshot replaces the entire log, including records beyond its end offset', () => {
  const follower = new Follower(
    (request) =>
      request.type === 'fetchSnapshot'
        ? piece(request.position, 100)
        : request.type === 'fetch' && request.fetchOffset === 7
          ? fetched({ snapshotId: id })
          : undefined,
    { log: [1, 1, 1, 1, 1, 1, 1] },
  );
  follower.cluster.run(60);
  expect(follower.requested).toEqual(['fetch 7', 'piece 0', 'fetch 5']);
  expect(follower.node.log.history()).toEqual(records);
});

test("the leader's high watermark is ignored while a snapshot has yet to replace the log", () => {
  const follower = new Follower(
    (request) => (request.type === 'fetch' ? fetched({ snapshotId: id, highWatermark: offset(9) }) : undefined),
    { log: [1, 1, 1] },
  );
  follower.cluster.run(20);
  expect(follower.node.raft?.highWatermark).toBeUndefined();
});

describe('committed records are never removed', () => {
  const committed = fetched({ highWatermark: offset(7) });

  test('KAFKA-12460: a truncation below the high watermark is fatal', () => {
    const follower = new Follower(
      (_, requested) =>
        requested.length === 1 ? committed : fetched({ divergingEpoch: { epoch: 1, endOffset: offset(6) } }),
      { log: [1, 1, 1, 1, 1, 1, 1] },
    );
    expect(() => {
      follower.cluster.run(60);
    }).toThrow('the truncation offset must not be below the high watermark');
  });

  test('a snapshot older than the high watermark is fatal', () => {
    const follower = new Follower(
      (_, requested) => (requested.length === 1 ? committed : fetched({ snapshotId: id })),
      {
        log: [1, 1, 1, 1, 1, 1, 1],
      },
    );
    expect(() => {
      follower.cluster.run(60);
    }).toThrow("the leader's snapshot must end above the local high watermark");
  });

  test('a leader that diverges from the local snapshot is fatal instead of causing endless fetches', () => {
    const follower = new Follower(() => fetched({ divergingEpoch: { epoch: 1, endOffset: offset(1) } }));
    follower.node.kill({ losesUnflushed: true });
    follower.node.log.append(encodeTextBatch({ baseOffset: 0, epoch: 2, values: ['x', 'y'] }));
    follower.node.log.beginFlush()();
    follower.node.log.makeSnapshot(offset(2));
    follower.node.log.cleanTo({ offset: offset(2), epoch: 2 });
    follower.node.start();
    expect(() => {
      follower.cluster.run(60);
    }).toThrow('the truncation offset of a diverging log must be below its log end offset');
  });
});

test('a controller that knew no voters learns them from the snapshot', () => {
  const cluster = new TestCluster({ voters: 3, joiners: 1, seed: 1, source: 'checkpoint' });
  for (const voter of [1, 2, 3]) cluster.node(voter).start();
  cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
  cluster.run(600);
  for (const voter of [1, 2, 3]) {
    cluster.node(voter).makeSnapshot();
    cluster.node(voter).clean();
  }
  const joiner = cluster.node(4);
  joiner.start();
  expect(joiner.raft?.voters.size).toBe(0);
  cluster.run(200);
  expect(joiner.log.startOffset()).toBe(3);
  expect(joiner.raft?.voters.voters).toEqual([1, 2, 3].map((voter) => testVoter(voter, 'checkpoint')));
  joiner.kill({ losesUnflushed: true });
  joiner.start();
  expect(joiner.raft?.voters.ids).toEqual([1, 2, 3]);
});
