import { MirrorLag } from './mirror-lag';

describe('MirrorLag', () => {
  it('knows no time until the mirror reaches an end that the source has reported', () => {
    const lag = new MirrorLag();
    lag.observe({ source: 10, mirror: 0 }, 100);
    lag.observe({ source: 10, mirror: 5 }, 200);
    lag.observe({ source: 20, mirror: 5 }, 300);
    expect([9, 10, 19, 20].map((end) => lag.caughtUpAtMs(end))).toEqual([undefined, 200, 200, 300]);
  });

  it('has no lag once the mirror has all records, also after the source was truncated', () => {
    const lag = new MirrorLag();
    lag.observe({ source: 20, mirror: 5 }, 100);
    lag.observe({ source: 5, mirror: 5 }, 200);
    expect([lag.caughtUpAtMs(5), lag.caughtUpAtMs(20)]).toEqual([200, 200]);
  });

  it('is exact for a short backlog, however long the source is idle', () => {
    const lag = new MirrorLag();
    for (let nowMs = 1; nowMs < 1_000; nowMs += 1) lag.observe({ source: Math.min(nowMs, 32), mirror: 0 }, nowMs);
    expect([1, 2, 31, 32].map((end) => lag.caughtUpAtMs(end))).toEqual([1, 2, 31, 999]);
  });

  it('never understates a constant lag, and overstates it by less than a quarter', () => {
    const lag = new MirrorLag();
    const measured: number[] = [];
    // The source gets one record per millisecond, and the mirror has each a minute later.
    for (let nowMs = 0; nowMs <= 600_000; nowMs += 20) {
      lag.observe({ source: nowMs + 60_000, mirror: nowMs }, nowMs);
      if (nowMs >= 60_000) measured.push(nowMs - lag.caughtUpAtMs(nowMs)!);
    }
    expect(Math.min(...measured)).toBeGreaterThanOrEqual(60_000);
    expect(Math.max(...measured)).toBeLessThan(75_000);
  });
});
