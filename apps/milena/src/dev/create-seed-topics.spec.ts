import { unwrittenBatches } from './create-seed-topics';

describe('unwrittenBatches', () => {
  /** Two of these fit into a batch. */
  const records = ['a', 'b', 'c', 'd', 'e'].map((key) => ({ key: Buffer.from(key), value: Buffer.alloc(7_000) }));
  const keysAfter = (endOffset: number) =>
    unwrittenBatches(records, endOffset)?.map((batch) => batch.map(({ key }) => String(key)).join(''));

  it.each([
    ['an empty partition', 0, ['ab', 'cd', 'e']],
    ['a start that was killed between two batches', 2, ['cd', 'e']],
    ['a complete seed', 5, []],
    ['a seed to which clients have added records', 9, []],
    ['a partition to which a client wrote first', 1, undefined],
  ])('selects the records for %s', (_, endOffset, expected) => {
    expect(keysAfter(endOffset)).toEqual(expected);
  });
});
