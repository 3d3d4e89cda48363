import { noMeter } from '@milena/platform';
import { createTraceRateLimit } from './trace-rate-limit';

describe('the rate limit of request traces', () => {
  function setUp(tracesPerSecond: number) {
    const state = { nowMs: 0, skipped: 0 };
    const meter = { ...noMeter, counter: () => ({ add: (amount: number) => void (state.skipped += amount) }) };
    const admits = createTraceRateLimit({ tracesPerSecond, monotonicMs: () => state.nowMs, meter });
    const admittedOf100 = (operation: string) => Array.from({ length: 100 }).filter(() => admits(operation)).length;
    return { state, admittedOf100 };
  }

  it('admits a burst, then the configured rate, and counts the rest', () => {
    const { state, admittedOf100 } = setUp(2);
    expect([admittedOf100('Produce'), state.skipped]).toEqual([20, 80]);
    state.nowMs += 1_500;
    expect(admittedOf100('Produce')).toBe(3);
    state.nowMs += 3_600_000;
    expect(admittedOf100('Produce')).toBe(20);
  });

  it('limits each operation separately', () => {
    const { admittedOf100 } = setUp(1);
    expect(['Produce', 'Produce', 'OffsetCommit'].map(admittedOf100)).toEqual([10, 0, 10]);
  });

  it('admits nothing at a rate of 0', () => {
    expect(setUp(0).admittedOf100('Produce')).toBe(0);
  });
});
