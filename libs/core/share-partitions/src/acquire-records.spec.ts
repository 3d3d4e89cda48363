import type { ReadBatch } from './acquire-records';
import { SharePartition } from './share-partition';

const ONE_BATCH = [{ firstOffset: 0, lastOffset: 99 }];
const SMALL_BATCHES = Array.from({ length: 100 }, (_, offset) => ({ firstOffset: offset, lastOffset: offset }));
const FETCH = { memberId: 'a', untilMs: 1_000, recordsMax: 500, batchSize: 500, isStrict: false };

/** Runs a consumer that crashes on every fetch with the poison record and accepts all other fetches. */
function consume(batches: readonly ReadBatch[], { deliveriesMax = 5, poison = 0 }) {
  const limits = { deliveriesMax, locksMax: 2_000 };
  const shared = new SharePartition({ startOffset: 0, deliveryCompleteCount: 0, batches: [] });
  const poisonedFetchSizes: number[] = [];
  let accepted = 0;
  for (let fetches = 0; fetches < 1_000 && shared.startOffset < 100; fetches += 1) {
    const acquired = shared.acquire({ ...FETCH, from: shared.nextOffset, batches }, limits);
    const size = acquired.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0);
    if (acquired.some(({ firstOffset, lastOffset }) => firstOffset <= poison && poison <= lastOffset)) {
      poisonedFetchSizes.push(size);
      shared.release(FETCH.memberId, limits);
    } else {
      const acknowledgements = acquired.map((range) => ({ ...range, type: 'accept' }) as const);
      shared.acknowledge(FETCH, acknowledgements, limits);
      accepted += size;
    }
    shared.endWrite(shared.beginWrite().write, true);
  }
  return { accepted, poisonedFetchSizes };
}

describe('redelivery throttling', () => {
  it.each([3, 4, 5, 10])('archives only the poison record with a delivery count limit of %i', (deliveriesMax) => {
    for (const batches of [ONE_BATCH, SMALL_BATCHES])
      for (const poison of [0, 37, 50, 99]) {
        const { accepted, poisonedFetchSizes } = consume(batches, { deliveriesMax, poison });
        expect([accepted, poisonedFetchSizes.length]).toEqual([99, deliveriesMax]);
      }
  });

  it.each([
    [2, [100, 100]],
    [3, [100, 100, 1]],
    [5, [100, 100, 100, 50, 1]],
    [10, [100, 100, 100, 100, 100, 50, 25, 12, 6, 1]],
  ])('narrows a batch as Kafka does with a delivery count limit of %i', (deliveriesMax, sizes) => {
    expect(consume(ONE_BATCH, { deliveriesMax }).poisonedFetchSizes).toEqual(sizes);
  });

  it('halves a redelivery that spans many small batches', () => {
    expect(consume(SMALL_BATCHES, {}).poisonedFetchSizes).toEqual([100, 100, 100, 50, 1]);
  });

  it('never mixes throttled records with other records', () => {
    const states = [1, 4, 3].map(
      (deliveryCount, offset) =>
        ({ firstOffset: offset, lastOffset: offset, state: 'available', deliveryCount }) as const,
    );
    const shared = new SharePartition({ startOffset: 0, deliveryCompleteCount: 0, batches: states });
    const fetch = () =>
      shared.acquire({ ...FETCH, from: shared.nextOffset, batches: ONE_BATCH }, { deliveriesMax: 5, locksMax: 2_000 });
    expect([fetch(), fetch(), fetch(), fetch()]).toEqual([
      [{ firstOffset: 0, lastOffset: 0, deliveryCount: 2 }],
      [{ firstOffset: 1, lastOffset: 1, deliveryCount: 5 }],
      [{ firstOffset: 2, lastOffset: 2, deliveryCount: 4 }],
      [{ firstOffset: 3, lastOffset: 99, deliveryCount: 1 }],
    ]);
  });
});
