import { voteRpc } from '@milena/cluster-protocol';
import { createDelta, emptyImage, encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { offset, success, timestampMs, ZERO_UUID } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import type { CommittedBatch } from '@milena/raft-driver';
import { encodeBatch } from '@milena/record-batch';
import { createWorld, type World } from '../world';
import { createQuorumCheckers, type QuorumCheckers } from './quorum-checkers';

const DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ';
const OTHER_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAg';

function setUp(): { world: World; checkers: QuorumCheckers; found: (act: () => void) => string | undefined } {
  const world = createWorld(1);
  const found = (act: () => void): string | undefined => {
    try {
      act();
    } catch {
      // The exception only ends a run; the world has recorded the violation.
    }
    return world.violation?.invariant;
  };
  return { world, checkers: createQuorumCheckers(world), found };
}

const batch = (baseOffset: number, text: string, epoch = 1): CommittedBatch => ({
  baseOffset: offset(baseOffset),
  lastOffset: offset(baseOffset),
  epoch,
  timestamp: timestampMs(0),
  records: [Buffer.from(encodeMetadataRecord({ type: 'FeatureLevelRecord', name: text, featureLevel: 1 }))],
});

it('R1: reports two leaders in one epoch', () => {
  const { checkers, found } = setUp();
  const { electionSafety } = checkers;
  electionSafety.leads(1, 1);
  electionSafety.leads(1, 1);
  expect(found(() => electionSafety.leads(2, 2))).toBeUndefined();
  expect(found(() => electionSafety.leads(2, 1))).toMatch('R1');
});

describe('R4, R5: committed batches', () => {
  it('may be delivered from the start to every incarnation', () => {
    const { checkers, found } = setUp();
    const report = () => {
      const incarnation = checkers.committedPrefix.follow('node');
      incarnation.deliver(batch(0, 'a'));
      incarnation.deliver(batch(2, 'b'));
    };
    expect(found(report)).toBeUndefined();
    expect(found(report)).toBeUndefined();
  });

  it.each([
    ['another record at an offset', batch(0, 'x'), batch(2, 'b')],
    ['another epoch at an offset', batch(0, 'a', 2), batch(2, 'b')],
    ['a batch left out', batch(2, 'b'), batch(3, 'c')],
    ['a batch delivered twice', batch(0, 'a'), batch(0, 'a')],
  ])('must not differ: %s', (_what, first, second) => {
    const { checkers, found } = setUp();
    const one = checkers.committedPrefix.follow('one');
    one.deliver(batch(0, 'a'));
    one.deliver(batch(2, 'b'));
    const other = checkers.committedPrefix.follow('other');
    expect(
      found(() => {
        other.deliver(first);
        other.deliver(second);
      }),
    ).toMatch(/R[45]/);
  });
});

describe('R5: the image of a node', () => {
  function imageOf(name: string, at: number) {
    const delta = createDelta(emptyImage);
    delta.replay({ type: 'FeatureLevelRecord', name, featureLevel: 1 }, offset(at), 1);
    return delta.apply();
  }

  it.each([
    ['equals the log', imageOf('a', 1), undefined],
    ['differs from the log', imageOf('x', 1), 'R5 state machine safety'],
    ['ends where no batch ends', imageOf('a', 2), 'R5 state machine safety'],
  ])('that %s is checked once the reference has its offset', (_what, image, invariant) => {
    const { checkers, world } = setUp();
    checkers.truth.checkImage('node', image);
    expect(world.violation).toBeUndefined();
    for (const at of [1, 3]) checkers.truth.committed(batch(at, 'a'));
    expect(world.violation?.invariant).toBe(invariant);
  });
});

it('P8: checks the partitions of a metadata transaction when it ends', () => {
  const { checkers, world } = setUp();
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';
  const epochs = { leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 'RECOVERED' } as const;
  const assignment = { replicas: [1], directories: [ZERO_UUID], addingReplicas: [], removingReplicas: [] };
  const records: readonly MetadataRecord[] = [
    { type: 'BeginTransactionRecord', name: 'load' },
    { type: 'TopicRecord', name: 't', topicId },
    { type: 'PartitionRecord', topicId, partitionId: 0, ...assignment, ...epochs, isr: [1], elr: [1], leader: -1 },
    { type: 'EndTransactionRecord' },
  ];
  for (const [at, record] of records.entries())
    checkers.truth.committed({ ...batch(at, ''), records: [Buffer.from(encodeMetadataRecord(record))] });
  expect(world.violation?.invariant).toBe('P8 valid ISR and ELR');
});

it.each([
  [1, undefined],
  [2, 'R6 high watermark'],
])('R6: counts a replaced disk up to the one record that it had: high watermark %i', async (to, invariant) => {
  const { checkers, world } = setUp();
  const disk = createMemoryDisk();
  disk.makeDirectory('/log');
  const file = disk.open('/log/0.log', { create: true });
  const records = [{ value: Buffer.from('a') }];
  file.pwrite(encodeBatch({ baseOffset: offset(0), partitionLeaderEpoch: 1, timestamp: timestampMs(0), records }), 0);
  await Promise.all([file.fdatasync(), disk.fsyncDirectory('/log'), disk.fsyncDirectory('/')]);
  let directoryId = DIRECTORY;
  checkers.durableCommit.watch(1, () => ({ disk, dir: '/log', directoryId }));
  checkers.durableCommit.beforeLoss(1);
  directoryId = OTHER_DIRECTORY;
  const voter = { voterId: 1, directoryId: DIRECTORY, endpoints: [], kraftVersionMin: 0, kraftVersionMax: 1 };
  checkers.durableCommit.moved({ node: 'leader', from: 0, to, sets: [[voter]] });
  expect(world.violation?.invariant).toBe(invariant);
});

describe('R4: a new leader', () => {
  const marks = [{ baseOffset: 0, lastOffset: 0, epoch: 2, crc: 0 }];

  it.each([
    ['lacks what an epoch before its own committed', 4, { marks, snapshotEnd: 0 }, /R4/],
    ['was elected before that epoch and is seen only now', 2, { marks, snapshotEnd: 0 }, undefined],
    ['has a snapshot of what was committed', 4, { marks: [], snapshotEnd: 1 }, undefined],
    ['has nothing, not even a snapshot', 4, { marks: [], snapshotEnd: 0 }, /R4/],
  ])('that %s', (_what, epoch, files, expected) => {
    const { checkers, found } = setUp();
    checkers.committedPrefix.follow('node').deliver(batch(0, 'a', 3));
    const text = found(() => checkers.leaderCompleteness.leads('leader', epoch, () => files));
    if (expected === undefined) expect(text).toBeUndefined();
    else expect(text).toMatch(expected);
  });
});

describe('R4: a leader that is seen after one of a later epoch', () => {
  const lacks = { marks: [{ baseOffset: 0, lastOffset: 0, epoch: 1, crc: 0 }], snapshotEnd: 0 };

  it.each([
    ['may lack what the later one committed', undefined, false],
    ['must have what was committed before the later one', /R4/, true],
  ])('%s', (_what, expected, isCommittedBefore) => {
    const { checkers, found } = setUp();
    const { committedPrefix, leaderCompleteness } = checkers;
    const node = committedPrefix.follow('node');
    const complete = { marks: [{ baseOffset: 0, lastOffset: 1, epoch: 2, crc: 0 }], snapshotEnd: 0 };
    if (isCommittedBefore) node.deliver(batch(0, 'a', 2));
    leaderCompleteness.leads('later', 7, () => complete);
    if (!isCommittedBefore) node.deliver(batch(0, 'a', 2));
    const text = found(() => leaderCompleteness.leads('late', 6, () => lacks));
    if (expected === undefined) expect(text).toBeUndefined();
    else expect(text).toMatch(expected);
  });
});

describe('R7: the high watermark of a leader', () => {
  const log = () => [
    { baseOffset: 0, lastOffset: 9, epoch: 1, crc: 0 },
    { baseOffset: 10, lastOffset: 10, epoch: 2, crc: 0 },
  ];

  it.each([
    [11, undefined],
    [10, 'R7 own epoch commit'],
    [5, 'R7 own epoch commit'],
  ])('moved to %d in an epoch that begins at 10: %s', (highWatermark, verdict) => {
    const { checkers, world } = setUp();
    const { ownEpochCommit } = checkers;
    ownEpochCommit.leads({ nodeId: 1, epoch: 2, highWatermark: 3, log });
    ownEpochCommit.leads({ nodeId: 1, epoch: 2, highWatermark, log });
    expect(world.violation?.invariant).toBe(verdict);
  });
});

describe('R2: a granted vote', () => {
  async function vote(checkers: QuorumCheckers, { preVote = false, voteGranted = true } = {}): Promise<void> {
    const request = voteRpc.encodeRequest({
      type: 'vote',
      clusterId: 'c',
      voter: { id: 1 },
      epoch: 5,
      candidate: { id: 2, directoryId: DIRECTORY },
      lastEpoch: 0,
      lastOffset: offset(0),
      preVote,
    });
    const response = voteRpc.encodeResponse({
      type: 'vote',
      error: 'NONE',
      epoch: 5,
      leaderId: -1,
      voteGranted,
    });
    let serve: ((bytes: Uint8Array) => Promise<unknown>) | undefined;
    const host = checkers.durableVotes.watch(1, {
      unary: (_method, handler) => (serve = (bytes) => handler(bytes, { peer: '' })),
      stream: () => undefined,
    });
    host.unary(voteRpc.method, () => Promise.resolve(success(response)));
    await serve?.(request);
  }
  const state = (leaderEpoch: number, votedId: number) => ({
    leaderId: -1,
    leaderEpoch,
    votedId,
    votedDirectoryId: ZERO_UUID,
  });

  it.each([
    ['the same vote', state(5, 2), undefined],
    ['a later epoch', state(6, -1), undefined],
    ['an earlier epoch', state(4, 2), 'R2 durable vote'],
    ['no vote', state(5, -1), 'R2 durable vote'],
    ['a vote for another', state(5, 3), 'R2 durable vote'],
  ])('is checked against %s at the next start', async (_what, restored, verdict) => {
    const { checkers, world } = setUp();
    await vote(checkers);
    checkers.durableVotes.starts(1, DIRECTORY, restored);
    expect(world.violation?.invariant).toBe(verdict);
  });

  it.each([
    ['its own vote', state(5, 2), DIRECTORY, undefined],
    ['no vote', state(5, -1), DIRECTORY, 'R2 durable vote'],
    ['a vote for another', state(5, 1), DIRECTORY, 'R2 durable vote'],
    ['an earlier epoch', state(4, -1), DIRECTORY, 'R2 durable vote'],
    ['another disk', state(0, -1), OTHER_DIRECTORY, undefined],
  ])(
    'of a candidate for itself is checked against %s at its next start',
    async (_what, restored, directory, verdict) => {
      const { checkers, world } = setUp();
      await vote(checkers, { voteGranted: false });
      checkers.durableVotes.starts(2, directory, restored);
      expect(world.violation?.invariant).toBe(verdict);
    },
  );

  it.each([{ preVote: true }, { voteGranted: false }])(
    'does not include pre-votes and denied votes: %j',
    async (kind) => {
      const { checkers, world } = setUp();
      await vote(checkers, kind);
      checkers.durableVotes.starts(1, DIRECTORY, state(4, -1));
      expect(world.violation).toBeUndefined();
    },
  );
});
