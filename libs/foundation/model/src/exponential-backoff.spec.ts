import { exponentialBackoffMs } from './exponential-backoff';

describe('exponentialBackoffMs', () => {
  it('doubles the delay up to the maximum', () => {
    const delays = [0, 1, 2, 3, 5_000].map((retries) => exponentialBackoffMs({ initialMs: 50, maxMs: 300 }, retries));
    expect(delays).toEqual([50, 100, 200, 300, 300]);
  });

  it('uses the given multiplier', () => {
    expect(exponentialBackoffMs({ initialMs: 16, maxMs: 300, multiplier: 1.25 }, 2)).toBe(25);
  });
});
