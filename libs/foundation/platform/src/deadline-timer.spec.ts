import { DeadlineTimer } from './deadline-timer';
import { DEFAULT_PAUSE_GRACE } from './pause-grace';

/** A timer whose process can be paused, so that time passes while nothing runs. */
function setUp({ durationMs } = { durationMs: 1_000 }) {
  const postponed: number[] = [];
  let nowMs = 0;
  let nextMs: number | undefined = 10_000;
  let pending: { readonly atMs: number; readonly run: () => void } | undefined;
  const runs: number[] = [];
  const timer = new DeadlineTimer({
    clock: { monotonicMs: () => nowMs },
    timers: {
      pauseGrace: { ...DEFAULT_PAUSE_GRACE, durationMs, postponedDeadlines: { add: () => postponed.push(nowMs) } },
      after(delayMs, run) {
        const event = { atMs: nowMs + delayMs, run };
        pending = event;
        return { cancel: () => (pending = pending === event ? undefined : pending) };
      },
    },
    nextMs: () => nextMs,
    onDue() {
      if (nextMs === undefined || nextMs > nowMs) return;
      runs.push(nowMs);
      nextMs = undefined;
    },
  });
  const fire = (): void => {
    const event = pending;
    pending = undefined;
    event?.run();
  };
  const passTo = (toMs: number): void => {
    while (pending !== undefined && pending.atMs <= toMs) {
      nowMs = pending.atMs;
      fire();
    }
    nowMs = toMs;
  };
  return {
    timer,
    runs,
    postponed,
    passTo,
    nextAt: (atMs: number | undefined) => (nextMs = atMs),
    /** Pauses the process until `toMs`. */
    pauseUntil: (toMs: number) => {
      nowMs = toMs;
      fire();
    },
  };
}

describe('DeadlineTimer', () => {
  it('fires at the next deadline, and never after it is closed', () => {
    const { timer, runs, passTo, nextAt } = setUp();
    timer.schedule();
    passTo(9_999);
    expect(runs).toEqual([]);
    passTo(10_000);
    expect(runs).toEqual([10_000]);
    nextAt(20_000);
    timer.schedule();
    timer.close();
    passTo(60_000);
    expect(runs).toEqual([10_000]);
  });

  it('lets requests that arrived during a pause run before any deadline expires', () => {
    const { timer, runs, passTo, nextAt, pauseUntil } = setUp();
    timer.schedule();
    pauseUntil(14_000);
    // The queued requests run now, and one of them is a heartbeat.
    timer.schedule();
    expect(runs).toEqual([]);
    nextAt(24_000);
    timer.schedule();
    passTo(23_999);
    expect(runs).toEqual([]);
    passTo(24_000);
    expect(runs).toEqual([24_000]);
  });

  it('postpones each deadline only once in a process that keeps stalling', () => {
    const { timer, runs, postponed, nextAt, pauseUntil } = setUp();
    timer.schedule();
    pauseUntil(12_000);
    pauseUntil(14_000);
    nextAt(14_100);
    timer.schedule();
    pauseUntil(16_000);
    pauseUntil(18_000);
    expect({ postponed, runs }).toEqual({ postponed: [12_000, 16_000], runs: [14_000, 18_000] });
  });

  it.each([0, 3_000])('enforces a deadline %i ms after a pause if that is the configured grace', (durationMs) => {
    const { timer, runs, passTo, pauseUntil } = setUp({ durationMs });
    timer.schedule();
    pauseUntil(12_000);
    passTo(60_000);
    expect(runs).toEqual([12_000 + durationMs]);
  });
});
