import { createVirtualTime } from '@milena/platform/testing';
import { Purgatory } from './purgatory';
import type { Partition } from '../partition/partition';

function setUp(max = 10) {
  const time = createVirtualTime();
  const parked = new Purgatory(time, max);
  const responded: string[] = [];
  // Delayed fetches use only a partition's object identity.
  const [one, two] = [{}, {}] as unknown as [Partition, Partition];
  const park = (name: string, partitions: Partition[], missingBytes = 1, waitMs = 500) =>
    parked.park(partitions, { missingBytes, waitMs }, () => responded.push(name));
  return { time, parked, onCompleted: responded, one, two, park };
}

describe('delayed fetches', () => {
  test('add up bytes over all their partitions', () => {
    const { parked, onCompleted, one, two, park } = setUp();
    park('both', [one, two], 100);
    parked.grew(one, 60);
    expect(onCompleted).toEqual([]);
    parked.grew(two, 40);
    expect(onCompleted).toEqual(['both']);
  });

  test('complete only once', async () => {
    const { time, parked, onCompleted, one, park } = setUp();
    const fetch = park('a', [one]);
    parked.grew(one, 1);
    parked.changed(one);
    fetch.forceComplete();
    await time.advance(1000);
    expect(onCompleted).toEqual(['a']);
    expect(parked.size).toBe(0);
  });

  test('complete only after a batch of work has finished', () => {
    const { parked, onCompleted, one, two, park } = setUp();
    park('a', [one, two]);
    parked.deferCompletion(() => {
      parked.grew(one, 1);
      parked.deferCompletion(() => parked.grew(two, 1));
      expect(onCompleted).toEqual([]);
    });
    expect(onCompleted).toEqual(['a']);
  });

  test('complete when the leader changes or the wait time expires', async () => {
    const { time, parked, onCompleted, one, two, park } = setUp();
    park('changed', [one], 1000, 500);
    park('late', [two], 1000, 500);
    parked.changed(one);
    expect(onCompleted).toEqual(['changed']);
    await time.advance(510);
    expect(onCompleted).toEqual(['changed', 'late']);
  });

  test('complete at once when the purgatory is full', () => {
    const { parked, onCompleted, one, park } = setUp(1);
    park('a', [one]);
    park('b', [one]);
    expect(onCompleted).toEqual(['b']);
    parked.close();
    expect(onCompleted).toEqual(['b', 'a']);
  });
});
