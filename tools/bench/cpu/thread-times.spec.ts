import { timesBetween, type ThreadTimes } from './thread-times.ts';

const sample = (processSeconds: number, threads: [string, keyof ThreadTimes, number][]) => ({
  processSeconds,
  threads: new Map(threads.map(([id, kind, seconds]) => [id, { kind, seconds }])),
});

describe('timesBetween', () => {
  const before = sample(15, [
    ['1', 'main', 10],
    ['2', 'pool', 5],
  ]);

  it('adds up the threads of a kind, including new ones, and ignores the rounding of the process time', () => {
    const after = sample(19.01, [
      ['1', 'main', 12],
      ['2', 'pool', 6],
      ['3', 'pool', 0.5],
      ['4', 'compiler', 0.5],
    ]);
    expect(timesBetween(before, after)).toEqual({ main: 2, pool: 1.5, compiler: 0.5, other: 0 });
  });

  it('does not lose the time of a thread that has exited', () => {
    expect(timesBetween(before, sample(20, [['1', 'main', 12]]))).toEqual({ main: 2, pool: 0, compiler: 0, other: 3 });
  });
});
