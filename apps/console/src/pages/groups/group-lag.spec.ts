import { lagSample, sumLag } from './group-lag';

describe('the lag of a group', () => {
  it('is summed by topic', () => {
    const lag = sumLag([
      { topic: 'topics/b', lag: 4n },
      { topic: 'topics/a', lag: 0n },
      { topic: 'topics/b', lag: 1n },
    ]);
    expect([...lag.byTopic].map(String)).toEqual(['topics/a,0', 'topics/b,5']);
    expect(lag.total).toBe(5);
  });

  it('is unknown, and not too low, while the lag of one partition is unknown', () => {
    const lag = sumLag([{ topic: 'topics/a' }, { topic: 'topics/a', lag: 5n }, { topic: 'topics/b', lag: 1n }]);
    expect(lag.total).toBeUndefined();
    expect(lagSample(lag)).toEqual({ a: null, b: 1 });
  });

  it('is one line for many topics', () => {
    expect(lagSample(sumLag([...'abcdef'].map((topic) => ({ topic, lag: 2n }))))).toEqual({ 'All topics': 12 });
  });
});
