import { clampOffset, partitionLag, totalLag } from './group-offsets';

const log = { logStartOffset: 10, highWatermark: 25 };

it('resets a group to the nearest readable offset', () => {
  expect([-3, 0, 17, 26, Infinity].map((wanted) => clampOffset(wanted, log))).toEqual([10, 10, 17, 25, 25]);
});

describe('the lag in a partition', () => {
  it('counts only readable records', () => {
    expect([2, 20, 30, 2n ** 60n].map((offset) => partitionLag({ offset }, log))).toEqual([15, 5, 0, 0]);
  });

  it('is unknown without the offsets of the leader', () => {
    expect(partitionLag({ offset: 20 }, undefined)).toBeUndefined();
  });

  it('is the one that the coordinator of a share group reports', () => {
    expect(partitionLag({ offset: 20, shareLag: 2 }, undefined)).toBe(2);
    expect(partitionLag({ offset: 20, shareLag: -1 }, log)).toBeUndefined();
  });
});

it('has no total lag if the lag of one partition is unknown', () => {
  expect([[], [3, 4], [3, undefined]].map(totalLag)).toEqual([0, 7, undefined]);
});
