import { createVirtualTime } from '@milena/platform/testing';
import { FetchPurgatory } from './fetch-purgatory';
import type { Partition } from '../partition/partition';

function setUp(max = 10) {
  const time = createVirtualTime();
  const parked = new FetchPurgatory(time, max);
  const answered: string[] = [];
  // Delayed fetches use only a partition's object identity.
  const [one, two] = [{}, {}] as unknown as [Partition, Partition];
  const park = (name: string, partitions: Partition[], missingBytes = 1, waitMs = 500) =>
    parked.park(partitions, { missingBytes, waitMs }, () => answered.push(name));
  return { time, parked, answered, one, two, park };
}

describe('delayed fetches', () => {
  test('add up bytes over all their partitions', () => {
    const { parked, answered, one, two, park } = setUp();
    park('both', [one, two], 100);
    parked.grew(one, 60);
    expect(answered).toEqual([]);
    parked.grew(two, 40);
    expect(answered).toEqual(['both']);
  });

  test('complete only once', async () => {
    const { time, parked, answered, one, park } = setUp();
    const fetch = park('a', [one]);
    parked.grew(one, 1);
    parked.changed(one);
    fetch.forceComplete();
    await time.advance(1000);
    expect(answered).toEqual(['a']);
    expect(parked.size).toBe(0);
  });

  test('complete only after a batch of work has finished', () => {
    const { parked, answered, one, two, park } = setUp();
    park('a', [one, two]);
    parked.deferCompletion(() => {
      parked.grew(one, 1);
      parked.deferCompletion(() => parked.grew(two, 1));
      expect(answered).toEqual([]);
    });
    expect(answered).toEqual(['a']);
  });

  test('complete when the leader changes or the wait time expires', async () => {
    const { time, parked, answered, one, two, park } = setUp();
    park('changed', [one], 1000, 500);
    park('late', [two], 1000, 500);
    parked.changed(one);
    expect(answered).toEqual(['changed']);
    await time.advance(510);
    expect(answered).toEqual(['changed', 'late']);
  });

  test('complete at once when the purgatory is full', () => {
    const { parked, answered, one, park } = setUp(1);
    park('a', [one]);
    park('b', [one]);
    expect(answered).toEqual(['b']);
    parked.close();
    expect(answered).toEqual(['b', 'a']);
  });
});
