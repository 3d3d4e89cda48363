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
    [[10, 90, 20, 30, 40], 35, 0],
    [[10, 900, 20, 30, 40], 35, 3],
    [[10, 900, 910, 920], 35, 0],
    [[10], 99, 0],
  ])('of the times %j expire at %d only before the newest old one and the last two', (times, beforeMs, count) => {
    const names = times.map((timeMs, sequence) => pointName({ generation: 0, sequence, timeMs }));
    expect(expiredPoints(names, { nowMs: 100, retentionMs: 100 - beforeMs })).toEqual(names.slice(0, count));
  });

  it('are overdue after three intervals, and at least a minute', () => {
    const overdue = [isPointOverdue(900_000, 300_000), isPointOverdue(900_001, 300_000), isPointOverdue(60_000, 1_000)];
    expect(overdue).toEqual([false, true, false]);
  });
});
