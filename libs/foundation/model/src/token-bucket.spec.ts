import { TokenBucket } from './token-bucket';

const RATE = { perSecond: 100, burstMs: 2_000 };

describe('a token bucket', () => {
  it('starts full, and refills at the rate up to the burst', () => {
    const bucket = new TokenBucket();
    expect(bucket.balance(RATE, 0)).toBe(200);
    bucket.take(RATE, 150, 0);
    expect([bucket.balance(RATE, 1_000), bucket.isFull(RATE, 1_000)]).toEqual([150, false]);
    expect([bucket.balance(RATE, 60_000), bucket.isFull(RATE, 60_000)]).toEqual([200, true]);
  });

  it('can be overdrawn, and repays the debt at the rate', () => {
    const bucket = new TokenBucket();
    bucket.take(RATE, 500, 0);
    expect([0, 1_000, 3_000, 4_000].map((nowMs) => bucket.debtMs(RATE, nowMs))).toEqual([3_000, 2_000, 0, 0]);
  });

  it('takes tokens back, but not beyond the burst', () => {
    const bucket = new TokenBucket();
    bucket.take(RATE, 300, 0);
    bucket.take(RATE, -150, 0);
    expect(bucket.balance(RATE, 0)).toBe(50);
    bucket.take(RATE, -1_000, 0);
    expect(bucket.balance(RATE, 0)).toBe(200);
  });

  it('retains its debt in tokens when the rate changes', () => {
    const bucket = new TokenBucket();
    bucket.take(RATE, 500, 0);
    expect(bucket.debtMs({ ...RATE, perSecond: 1_000 }, 0)).toBe(300);
  });

  it('is empty at a rate of 0, and never repays a debt', () => {
    const bucket = new TokenBucket();
    const stopped = { ...RATE, perSecond: 0 };
    expect([bucket.balance(stopped, 1_000), bucket.debtMs(stopped, 1_000)]).toEqual([0, 0]);
    bucket.take(stopped, 1, 1_000);
    expect(bucket.debtMs(stopped, 60_000)).toBe(Infinity);
  });
});
