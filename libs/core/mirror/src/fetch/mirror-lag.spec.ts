import { MirrorLag } from './mirror-lag';

describe('MirrorLag', () => {
  it('knows no time until the mirror reaches an end that the source has reported', () => {
    const lag = new MirrorLag();
    lag.observe({ source: 10, mirror: 0 }, 100);
    lag.observe({ source: 10, mirror: 5 }, 200);
    lag.observe({ source: 20, mirror: 5 }, 300);
    expect([9, 10, 19, 20].map((end) => lag.caughtUpAtMs(end))).toEqual([undefined, 200, 200, 300]);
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
