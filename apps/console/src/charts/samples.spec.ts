import { appendSample, type Samples } from './samples';

const NONE: Samples = { timesMs: [], series: {} };

describe('appendSample', () => {
  it('retains only the latest samples', () => {
    let samples = NONE;
    for (let second = 1; second <= 1_000; second++) samples = appendSample(samples, second * 1_000, { lag: second });
    expect(samples.timesMs).toHaveLength(360);
    expect(samples.timesMs[0]).toBe(641_000);
    expect(samples.series['lag']?.map((value) => (value ?? 0) * 1_000)).toEqual(samples.timesMs);
  });

  it('interrupts the lines after a pause', () => {
    expect(appendSample(appendSample(NONE, 1_000, { lag: 1 }), 90_000, { lag: 2 })).toEqual({
      timesMs: [1_000, 1_001, 90_000],
      series: { lag: [1, null, 2] },
    });
  });

  it('aligns a new line with the times, whatever its name, and drops a line that has ended', () => {
    const { series } = appendSample(appendSample(NONE, 1_000, { orders: 1 }), 2_000, { constructor: 2 });
    expect(Object.entries(series)).toEqual([['constructor', [null, 2]]]);
  });
});
