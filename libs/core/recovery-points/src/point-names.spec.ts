import { expiredPoints, isPointOverdue, parsePointName, pointName } from './point-names';

describe('the names of recovery points', () => {
  it('sort by generation and sequence number, whatever the clocks showed', () => {
    const points = [
      { generation: 0, sequence: 9, timeMs: 3_000 },
      { generation: 0, sequence: 10, timeMs: 2_000 },
      { generation: 1, sequence: 1, timeMs: 1_000 },
    ];
    expect(points.map(pointName).sort().map(parsePointName)).toEqual(points);
    expect(parsePointName(`${pointName(points[0]!)}.tmp`)).toBeUndefined();
  });

  it.each([
    [[10, 20, 30, 40], 5, 0],
    [[10, 20, 30, 40], 19, 0],
    [[10, 20, 30, 40], 20, 1],
    [[10, 20, 30, 40], 99, 2],
    [[10, 90, 20, 30, 40], 35, 3],
    [[10, 900, 20, 30, 40], 35, 3],
    [[10, 900, 910, 920], 35, 0],
    [[10], 99, 0],
  ])('of the times %j expire at %d only before the newest old one and the last two', (times, beforeMs, count) => {
    const names = times.map((timeMs, sequence) => pointName({ generation: 0, sequence, timeMs }));
    const expired = expiredPoints(names, { nowMs: 100, retentionMs: 100 - beforeMs, intervalMs: 10 });
    expect(expired).toEqual(names.slice(0, count));
  });

  it.each([
    { clock: 'is right', minutes: [1, 2, 3, 4, 5, 6, 7, 8, 9], count: 3 },
    { clock: 'has just jumped ahead', minutes: [1, 2, 3, 4, 5, 6, 7, 8, 909], count: 5 },
    { clock: 'jumped ahead earlier', minutes: [1, 2, 903, 904, 905, 906, 907, 908, 909], count: 3 },
    { clock: 'jumped ahead and back', minutes: [1, 2, 3, 4, 5, 6, 907, 8, 9], count: 1 },
    { clock: 'was ahead for long', minutes: [901, 902, 903, 904, 905, 906, 907, 908, 909, 910, 11, 12], count: 2 },
  ])('age by at most three intervals from one to the next if the clock $clock', ({ minutes, count }) => {
    const times = minutes.map((each) => each * 60_000);
    const names = times.map((timeMs, sequence) => pointName({ generation: 0, sequence, timeMs }));
    const expired = expiredPoints(names, { nowMs: times.at(-1)!, retentionMs: 300_000, intervalMs: 60_000 });
    expect(expired).toEqual(names.slice(0, count));
  });

  it('are overdue after three intervals, and at least a minute', () => {
    const overdue = [isPointOverdue(900_000, 300_000), isPointOverdue(900_001, 300_000), isPointOverdue(60_000, 1_000)];
    expect(overdue).toEqual([false, true, false]);
  });
});
