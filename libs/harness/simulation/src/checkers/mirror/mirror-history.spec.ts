import { INITIAL_MIRROR_PARTITION } from '@milena/metadata';
import { offset, producerId } from '@milena/model';
import {
  encodeBatch,
  encodeTransactionMarker,
  readBatchHeader,
  type BatchView,
  type TransactionOutcome,
} from '@milena/record-batch';
import { createWorld } from '../../world';
import type { ReplicaView } from './changed-logs';
import { MIRROR } from './invariants';
import { MirrorHistory } from './mirror-history';
import { SourceHistory } from './source-history';

/** A batch of one record. */
function batch(at: number, epoch: number, { key = `${at}`, isTransactional = false } = {}): BatchView {
  const bytes = encodeBatch({
    baseOffset: offset(at),
    partitionLeaderEpoch: epoch,
    records: [{ key: Buffer.from(key), value: Buffer.from('value') }],
    timestamp: createWorld(1).time.clock.wallMs(),
    producerId: producerId(7),
    producerEpoch: 0,
    baseSequence: at,
    isTransactional,
  });
  return { bytes, header: readBatchHeader(bytes) };
}

/** A transaction marker of leader epoch 0, by default for the producer of `batch`. */
function marker(at: number, outcome: TransactionOutcome, producer = 7): BatchView {
  const timestamp = createWorld(1).time.clock.wallMs();
  const bytes = encodeTransactionMarker({
    outcome,
    coordinatorEpoch: 0,
    producerId: producerId(producer),
    producerEpoch: 0,
    timestamp,
  });
  bytes.writeBigInt64BE(BigInt(at), 0); // baseOffset
  bytes.writeInt32BE(0, 12); // partitionLeaderEpoch
  return { bytes, header: readBatchHeader(bytes) };
}

/** A leader that has committed all its batches. */
function leader(epoch: number, batches: readonly BatchView[], logStart = 0): ReplicaView {
  const logEnd = batches.at(-1)?.header.nextOffset ?? logStart;
  const epochAt = (at: number) =>
    batches.findLast(({ header }) => header.baseOffset <= at)?.header.partitionLeaderEpoch ?? -1;
  const state = { epoch, highWatermark: logEnd, isServing: true };
  return { host: 'broker', logStart, logEnd, epochAt, appended: batches, leader: state };
}

function setUp({ isCompacted = false, isCompactedLocally = false } = {}) {
  const world = createWorld(1);
  const source = new SourceHistory(isCompacted);
  const partition = { topic: 'orders', partition: 0 };
  const mirror = new MirrorHistory({ world, source, partition, hasRetention: false, isCompactedLocally });
  return { source, mirror, found: () => world.violation?.invariant };
}

describe('the history of a mirror partition', () => {
  const a = batch(0, 0);
  const b = batch(1, 0);
  const c = batch(2, 0);

  it.each([
    ['the batches of its source', [a, b], undefined],
    ['a batch with other bytes', [a, batch(1, 0, { key: 'other' })], MIRROR.batches],
    ['a batch of another epoch', [a, batch(1, 1)], MIRROR.batches],
    ['a gap', [a, c], MIRROR.gaps],
  ])('checks a mirror with %s', (_, batches, invariant) => {
    const { source, mirror, found } = setUp();
    source.observe(leader(0, [a, b, c]));
    mirror.observe(leader(1, batches));
    expect(found()).toBe(invariant);
  });

  it.each([
    [1, undefined],
    [0, MIRROR.gaps],
    [2, MIRROR.reports],
  ])('requires a report of the offsets that retention deleted first: %i reported', (missedOffsetCount, invariant) => {
    const { source, mirror, found } = setUp();
    source.observe(leader(0, [a, b, c], 2));
    mirror.observe(leader(0, [a]));
    mirror.recorded(
      { ...INITIAL_MIRROR_PARTITION, missedOffsetCount, missedEndOffset: offset(missedOffsetCount === 0 ? 0 : 2) },
      false,
    );
    mirror.observe(leader(0, [c], 2));
    expect(found()).toBe(invariant);
  });

  it.each([
    ['1', undefined],
    ['2', MIRROR.gaps],
  ])('accepts a gap in a compacted topic only before a later record with the same key: %s', (key, invariant) => {
    const { source, mirror, found } = setUp({ isCompacted: true });
    source.observe(leader(0, [a, b, batch(2, 0, { key })]));
    mirror.observe(leader(0, [a, batch(2, 0, { key })]));
    expect(found()).toBe(invariant);
  });

  describe('after the source has lost its last batch', () => {
    function diverged() {
      const all = setUp();
      all.source.observe(leader(0, [a, b, c]));
      all.mirror.observe(leader(0, [a, b, c]));
      all.source.observe(leader(1, [a, b, batch(2, 1), batch(3, 1)]));
      return all;
    }

    it('rejects a mirror that goes on without a truncation', () => {
      const { mirror, found } = diverged();
      mirror.observe(leader(1, [a, b, c, batch(3, 1)]));
      expect(found()).toBe(MIRROR.batches);
    });

    it.each([
      ['that is recorded', { to: 2, count: 1, isAllowed: true }, undefined],
      ['that no operator has allowed', { to: 2, count: 1, isAllowed: false }, MIRROR.deletions],
      ['that is not counted', { to: 2, count: 0, isAllowed: true }, MIRROR.deletions],
      ['that deletes too much', { to: 1, count: 2, isAllowed: true }, MIRROR.deletions],
      ['that deletes more than is recorded', { to: 3, count: 0, isAllowed: true }, MIRROR.deletions],
    ])('checks a truncation %s', (_, { to, count, isAllowed }, invariant) => {
      const { mirror, found } = diverged();
      const truncation = { leaderEpoch: 1, offset: offset(to) };
      mirror.recorded({ ...INITIAL_MIRROR_PARTITION, truncation, truncatedOffsetCount: count }, isAllowed);
      mirror.observe(leader(1, [a, b, batch(2, 1)]));
      expect(found()).toBe(invariant);
    });
  });

  it.each([
    ['a superseded batch, if the mirror compacts', { isCompactedLocally: true, key: '1', end: 1 }, undefined],
    ['a superseded batch, if it does not', { isCompactedLocally: false, key: '1', end: 1 }, MIRROR.deletions],
    ['the latest value of a key', { isCompactedLocally: true, key: '2', end: 1 }, MIRROR.deletions],
    ['a superseded batch and the one before it', { isCompactedLocally: true, key: '1', end: 0 }, MIRROR.deletions],
  ])('checks a truncation that also drops %s', (_, { isCompactedLocally, key, end }, invariant) => {
    const { source, mirror, found } = setUp({ isCompacted: true, isCompactedLocally });
    const batches = [a, b, batch(2, 0, { key })];
    source.observe(leader(0, batches));
    mirror.observe(leader(0, batches));
    source.observe(leader(1, [a, b]));
    mirror.recorded(
      { ...INITIAL_MIRROR_PARTITION, truncation: { leaderEpoch: 1, offset: offset(2) }, truncatedOffsetCount: 1 },
      true,
    );
    mirror.observe(leader(1, batches.slice(0, end)));
    expect(found()).toBe(invariant);
  });

  it.each([
    ['its successor has', [a, b], 2],
    ['its successor lacks', [a, b, c], 1],
  ])(
    'follows the high watermark of a deposed leader only within the committed log: %s the batch',
    (_, batches, end) => {
      const { source, mirror } = setUp();
      source.observe(leader(0, [a, b, c]));
      mirror.firstWritableEpoch = 1;
      mirror.observe(leader(0, [a]));
      mirror.observe({ ...leader(1, [a, b, batch(2, 1)]), host: 'successor' });
      mirror.observe(leader(0, batches));
      expect(mirror.committedIn(0)?.header.nextOffset).toBe(end);
    },
  );

  it.each([
    ['that batch', b, undefined],
    ['another batch', batch(1, 1), MIRROR.deletions],
  ])('reads the files of a leader whose deleted batch is back without its epoch: %s', (_, last, invariant) => {
    const { source, mirror, found } = setUp();
    source.observe(leader(0, [a, b], 2));
    source.observe(leader(1, [a, batch(1, 1)]));
    mirror.observe(leader(0, [a, b]));
    mirror.observe(leader(0, [], 2));
    mirror.observe({ ...leader(1, [a, last]), epochAt: () => -1 });
    expect(found()).toBe(invariant);
  });

  it.each([
    ['a superseded record', { isCompacted: true, key: '0', outcome: undefined }, true],
    ['an aborted record', { isCompacted: true, key: '1', outcome: 'abort' as const }, true],
    ['the latest record of a key', { isCompacted: true, key: '1', outcome: undefined }, false],
    ['a record of a topic without compaction', { isCompacted: false, key: '0', outcome: 'abort' as const }, false],
  ])('knows whether a fetch may skip %s', (_, { isCompacted, key, outcome }, expected) => {
    const { source, mirror } = setUp({ isCompacted });
    source.observe(leader(0, [a, batch(1, 0, { key })]));
    mirror.observe(leader(0, [a]));
    expect(mirror.committed && mirror.mayCompact(mirror.committed, outcome)).toBe(expected);
  });

  it('rejects a log start offset above that of the source', () => {
    const { source, mirror, found } = setUp();
    source.observe(leader(0, [a, b, c], 1));
    mirror.observe(leader(0, [a, b, c], 2));
    expect(found()).toBe(MIRROR.deletions);
  });

  it("rejects a local batch inside the source's transaction", () => {
    const { source, mirror, found } = setUp();
    const open = batch(0, 0, { isTransactional: true });
    source.observe(leader(0, [open]));
    mirror.firstWritableEpoch = 1;
    mirror.observe(leader(1, [open, batch(1, 1)]));
    expect(found()).toBe(MIRROR.outcomes);
  });
});

describe('the last effective batch of a source partition', () => {
  const open = batch(0, 0, { isTransactional: true });

  it.each([
    ['a record', [open, marker(1, 'abort'), batch(2, 0)], 0, 2],
    ['a marker that aborts a record', [open, marker(1, 'abort', 8), marker(2, 'abort')], 0, 2],
    ['a commit marker without records', [open, marker(1, 'commit', 8)], 0, 1],
    ['the first of two abort markers', [open, marker(1, 'abort'), marker(2, 'abort')], 0, 1],
    ['the record before abort markers of other producers', [open, marker(1, 'abort', 8), marker(2, 'abort', 9)], 0, 0],
    ['none if only the marker of a deleted record is left', [open, marker(1, 'abort')], 1, undefined],
  ])('is %s', (_, batches, logStart, baseOffset) => {
    const { source } = setUp();
    source.observe(leader(0, batches, logStart));
    expect(source.lastEffectiveBatch()?.header.baseOffset).toBe(baseOffset);
  });
});
