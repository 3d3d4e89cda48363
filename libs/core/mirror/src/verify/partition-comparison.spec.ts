import { offset, producerId, timestampMs } from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  chooseRecords,
  decodeRecords,
  emptyBatch,
  encodeBatch,
  encodeTransactionMarker,
  readBatchHeader,
  retainRecords,
  type BatchView,
} from '@milena/record-batch';
import { pairBatches } from './pair-batches';
import { PartitionComparison, type PartitionComparisonOptions } from './partition-comparison';

const TIME = timestampMs(1_000);
const TRANSACTION = { isTransactional: true, producerId: producerId(7), producerEpoch: 0, baseSequence: 0 };

const view = (bytes: Buffer): BatchView => ({ bytes, header: readBatchHeader(bytes) });

/** A batch of records written as `key=value`, or as `key` for a tombstone. */
function batch(at: number, text: string, fields = {}): BatchView {
  const records = text.split(' ').map((record) => {
    const [key = '', value] = record.split('=');
    return { key: Buffer.from(key), value: value === undefined ? null : Buffer.from(value) };
  });
  return view(encodeBatch({ baseOffset: offset(at), partitionLeaderEpoch: 0, timestamp: TIME, records, ...fields }));
}

function marker(at: number, outcome: 'commit' | 'abort'): BatchView {
  const bytes = encodeTransactionMarker({ ...TRANSACTION, outcome, coordinatorEpoch: 0, timestamp: TIME });
  bytes.writeBigInt64BE(BigInt(at));
  return view(bytes);
}

function without({ bytes, header }: BatchView, removed: number, deleteHorizon?: number): BatchView {
  const records = bytes.subarray(BATCH_HEADER_BYTES);
  const retained = chooseRecords(records, header, (record) => header.baseOffset + record.offsetDelta !== removed);
  const horizon = deleteHorizon === undefined ? undefined : timestampMs(deleteHorizon);
  return view(retainRecords(bytes, header, records, retained, horizon));
}

/** Compares two logs in steps that fetch one batch from the source and two from the mirror. */
function differences(source: BatchView[], mirror: BatchView[], options: Partial<PartitionComparisonOptions> = {}) {
  const endOffset = Math.max(...[...source, ...mirror].map(({ header }) => header.nextOffset));
  const found: string[] = [];
  let unresolved: PartitionComparisonOptions['unresolved'] = [];
  for (let from = 0; from < endOffset;) {
    const fetch = (log: BatchView[], count: number) => {
      const batches = log.filter(({ header }) => header.nextOffset > from).slice(0, count);
      return { batches, nextOffset: batches.at(-1)?.header.nextOffset ?? endOffset };
    };
    const { pairs, nextOffset } = pairBatches(
      { source: fetch(source, 1), mirror: fetch(mirror, 2) },
      { fromOffset: from, endOffset },
    );
    const comparison = new PartitionComparison({ isCompacted: true, mirrorCleanOffset: 0, unresolved, ...options });
    for (const pair of pairs) {
      const decode = (side?: BatchView) => (side && comparison.needsRecords(pair) ? decodeRecords(side.bytes) : []);
      comparison.add(pair, { source: decode(pair.source), mirror: decode(pair.mirror) });
    }
    if (nextOffset === endOffset) comparison.finish();
    found.push(...comparison.differences.map((each) => `${each.kind} ${each.startOffset}-${each.endOffset}`));
    unresolved = comparison.unresolved;
    from = nextOffset;
  }
  return found;
}

function withHeaders(...headers: [key: string, value: string | null][]): BatchView {
  const record = {
    key: null,
    value: null,
    headers: headers.map(([key, value]) => ({ key, value: value === null ? null : Buffer.from(value) })),
  };
  return batch(0, 'a', { records: [record] });
}

const withoutKey = (at: number) => batch(at, 'a', { records: [{ key: null, value: Buffer.of(1) }] });

const AB = batch(0, 'a=1 b=1');
const A = batch(2, 'a=2');
const C = batch(3, 'c=1');

describe('the comparison of a topic that is not compacted', () => {
  it.each([
    ['equal logs', [AB, A, C], [AB, A, C], []],
    ['a batch that the mirror lacks', [AB, A, C], [AB, C], ['missing 2-3']],
    ['batches that the source lacks', [AB], [AB, A, C], ['extra 2-4']],
    ['another value', [AB, A], [AB, batch(2, 'a=3')], ['different 2-3']],
    ['another leader epoch', [A], [batch(2, 'a=2', { partitionLeaderEpoch: 1 })], ['different 2-3']],
    ['a removed record', [AB, A], [without(AB, 0), A], ['different 0-2']],
  ])('with %s', (_name, source, mirror, expected) => {
    expect(differences(source, mirror, { isCompacted: false })).toEqual(expected);
  });
});

describe('the comparison of a compacted topic', () => {
  const inTransaction = batch(0, 'x=1', TRANSACTION);

  it.each([
    ['records that the source has removed', [without(AB, 0), C], [AB, A, C]],
    ['an emptied batch', [view(emptyBatch(A.bytes, A.header))], [A]],
    ['a delete horizon', [without(batch(0, 'a b'), -1, 5_000)], [batch(0, 'a b')]],
    [
      'a record that a later one replaces',
      [AB, batch(2, 'z=1'), batch(3, 'a=2')],
      [without(AB, 0), batch(2, 'z=1'), batch(3, 'a=2')],
    ],
    [
      'a delete horizon of records with headers',
      [without(withHeaders(['h', '1'], ['i', null]), -1, 5_000)],
      [withHeaders(['h', '1'], ['i', null])],
    ],
    ['a record without a key', [withoutKey(0)], []],
    ['a deleted key', [A, batch(3, 'a')], []],
    ['an aborted transaction', [inTransaction, marker(1, 'abort'), A], [A]],
  ])('accepts %s', (_name, source, mirror) => {
    expect(differences(source, mirror)).toEqual([]);
  });

  it.each([
    ['the latest record of a key', [AB, A, C], [without(AB, 1), A, C], ['missing 1-2']],
    ['a key whose later record is missing too', [AB, A, C], [without(AB, 0), C], ['missing 2-3']],
    ['a committed transaction', [inTransaction, marker(1, 'commit'), marker(2, 'abort')], [], ['missing 0-1']],
    ['another value', [without(AB, 0)], [batch(0, 'a=1 b=2')], ['different 0-2']],
    ['another key', [A], [batch(2, 'b=2')], ['different 2-3']],
    ['a tombstone for a value', [A], [batch(2, 'a')], ['different 2-3']],
    ['a value for a tombstone', [batch(2, 'a')], [A], ['different 2-3']],
    ['one of two values', [AB], [batch(0, 'a=1 b=2')], ['different 0-2']],
    ['one more header', [withHeaders()], [withHeaders(['h', '1'])], ['different 0-1']],
    [
      'another header key',
      [withHeaders(['h', '1'], ['i', '1'])],
      [withHeaders(['h', '1'], ['j', '1'])],
      ['different 0-1'],
    ],
    ['another header value', [withHeaders(['h', '1'])], [withHeaders(['h', '2'])], ['different 0-1']],
    [
      'the transaction of another producer',
      [batch(0, 'x=1', { ...TRANSACTION, producerId: 8 }), marker(1, 'abort')],
      [],
      ['missing 0-1'],
    ],
    [
      'a record outside the aborted transaction',
      [batch(0, 'x=1', { ...TRANSACTION, isTransactional: false }), marker(1, 'abort')],
      [],
      ['missing 0-1'],
    ],
    [
      'a transaction whose marker is empty',
      [inTransaction, view(emptyBatch(marker(1, 'abort').bytes, marker(1, 'abort').header))],
      [],
      ['missing 0-1'],
    ],
    ['missing records in the order of their offsets', [batch(0, 'a=1 b=1 a=2')], [], ['missing 1-3']],
    ['a record before a batch that only the mirror has', [AB], [without(AB, 1), A], ['missing 1-2']],
    ['a record before one without a key', [A, withoutKey(3)], [], ['missing 2-3']],
    ['another timestamp', [A], [batch(2, 'a=2', { timestamp: 2_000 })], ['different 2-3']],
    ['another producer', [inTransaction], [batch(0, 'x=1')], ['different 0-1']],
    ['another outcome', [marker(1, 'commit')], [marker(1, 'abort')], ['different 1-2']],
  ])('reports %s', (_name, source, mirror, expected) => {
    expect(differences(source, mirror)).toEqual(expected);
  });

  it('does not look for what the mirror has compacted itself, but compares the records that remain', () => {
    const options = { mirrorCleanOffset: 3 };
    expect(differences([AB, A, C], [without(AB, 1)], options)).toEqual(['missing 3-4']);
    expect(differences([AB], [without(batch(0, 'a=9 b=1'), 1)], options)).toEqual(['different 0-2']);
  });
});

describe('PartitionComparison', () => {
  const NO_RECORDS = { source: [], mirror: [] };
  const comparing = (options: Partial<PartitionComparisonOptions> = {}) =>
    new PartitionComparison({ isCompacted: true, mirrorCleanOffset: 0, unresolved: [], ...options });

  it('counts equal and compacted batches', () => {
    const comparison = comparing();
    comparison.add({ source: AB, mirror: AB }, NO_RECORDS);
    comparison.add({ source: undefined, mirror: A }, NO_RECORDS);
    expect(comparison).toMatchObject({ equalBatchCount: 1, equalBytes: AB.bytes.length, compactedBatchCount: 1 });
  });

  it.each([
    ['equal batches', {}, A, A, false],
    ['a missing batch', { mirrorCleanOffset: 2 }, A, undefined, true],
    ['a batch that the mirror may have removed itself', { mirrorCleanOffset: 3 }, A, undefined, false],
    ['an extra batch', {}, undefined, A, false],
    ['a topic that is not compacted', { isCompacted: false }, A, undefined, false],
  ])('decides whether it needs the records of %s', (_name, options, source, mirror, expected) => {
    expect(comparing(options).needsRecords({ source, mirror })).toBe(expected);
  });

  it.each([
    [true, [{ kind: 'missing', startOffset: 0, endOffset: 2 }]],
    [false, []],
  ])('reports skipped offsets only of a compacted topic (compacted: %s)', (isCompacted, expected) => {
    const comparison = comparing({ isCompacted });
    comparison.addSkipped(0, 2);
    comparison.addSkipped(4, 4);
    expect(comparison.differences).toEqual(expected);
  });

  it('joins adjacent differences only if they are of one kind', () => {
    const comparison = comparing();
    comparison.addSkipped(0, 1);
    comparison.addSkipped(1, 2);
    comparison.add({ source: A, mirror: batch(2, 'a=2 b=1') }, NO_RECORDS);
    expect(comparison.differences).toEqual([
      { kind: 'missing', startOffset: 0, endOffset: 2 },
      { kind: 'different', startOffset: 2, endOffset: 3 },
    ]);
  });

  it('retains at most 100 differences', () => {
    const comparison = comparing();
    for (let at = 0; at < 1_000; at += 2) comparison.addSkipped(at, at + 1);
    expect(comparison.differences).toHaveLength(100);
  });

  it('reports a record as missing at once if 50,000 are unresolved', () => {
    const unresolved = Array.from({ length: 50_000 }, (_, at) => ({ offset: at, keyChecksum: at, producerId: -1 }));
    const comparison = comparing({ unresolved });
    comparison.add({ source: A, mirror: undefined }, { source: decodeRecords(A.bytes), mirror: [] });
    expect(comparison.differences).toEqual([{ kind: 'missing', startOffset: 2, endOffset: 3 }]);
  });
});

describe('pairBatches', () => {
  it('pairs the batches that have an offset of the range, in offset order', () => {
    const sides = {
      source: { batches: [AB, C, batch(4, 'd')], nextOffset: 5 },
      mirror: { batches: [A], nextOffset: 5 },
    };
    expect(pairBatches(sides, { fromOffset: 2, endOffset: 4 })).toEqual({
      pairs: [
        { source: undefined, mirror: A },
        { source: C, mirror: undefined },
      ],
      nextOffset: 4,
    });
  });
});
