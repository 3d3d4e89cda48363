import { BackgroundTask, type BackgroundTaskOptions } from './background-task';
import { noMeter, type Meter } from './meter';
import { createVirtualTime } from './testing';
import { sleep } from './timers';

interface Setting extends Pick<BackgroundTaskOptions, 'intervalMs' | 'backoff'> {
  /** How long a run takes. Without it, the run is synchronous. */
  readonly runMs?: number;
  /** The numbers of the runs that fail, from 1. */
  readonly failing?: readonly number[];
}

function setUp({ runMs, failing = [], ...options }: Setting = {}) {
  const time = createVirtualTime();
  const starts: number[] = [];
  const counts: Record<string, number> = {};
  const counter: Meter['counter'] = (name, _, labels) => {
    const key = `${name} ${labels?.['task']}`;
    return { add: (amount) => (counts[key] = (counts[key] ?? 0) + amount) };
  };
  const run = (): void | Promise<void> => {
    if (failing.includes(starts.push(time.nowMs()))) task.fail(`run ${starts.length} failed`);
    return runMs === undefined ? undefined : sleep(time.timers, runMs);
  };
  const task = new BackgroundTask({ ...time, meter: { ...noMeter, counter } }, { name: 'work', run, ...options });
  return { time, task, starts, counts };
}

describe('a background task', () => {
  it('is idle until it is triggered, and then counts its interval from the end of each run', async () => {
    const { time, task, starts } = setUp({ intervalMs: 100, runMs: 30 });
    await time.advance(500);
    task.trigger(10);
    await time.advance(300);
    expect(starts).toEqual([510, 640, 770]);
  });

  it('runs once for several triggers, at the earliest of their times', async () => {
    const { time, task, starts } = setUp();
    for (const delayMs of [50, 20, 80]) task.trigger(delayMs);
    expect(task.isBusy).toBe(true);
    await time.advance(500);
    expect({ starts, isBusy: task.isBusy }).toEqual({ starts: [20], isBusy: false });
  });

  it('follows a run with one more if it was triggered meanwhile', async () => {
    const { time, task, starts } = setUp({ runMs: 100 });
    for (let count = 0; count < 3; count += 1) {
      task.trigger();
      await time.advance(10);
    }
    await time.advance(500);
    expect(starts).toEqual([0, 100]);
  });

  it('resolves runNow only after a run that began after the call', async () => {
    const { time, task, starts } = setUp({ runMs: 100 });
    void task.runNow();
    await time.resolve(Promise.all([task.runNow(), task.runNow()]));
    expect({ starts, nowMs: time.nowMs() }).toEqual({ starts: [0, 100], nowMs: 200 });
  });

  it('backs off after failures, whatever triggers it, and starts over after a success', async () => {
    const backoff = { initialMs: 10, maxMs: 30 };
    const { time, task, starts, counts } = setUp({ intervalMs: 100, backoff, failing: [1, 2, 3, 5] });
    void task.runNow();
    task.trigger();
    expect(task.lastError).toBe('run 1 failed');
    await time.advance(200);
    expect({ starts, lastError: task.lastError }).toEqual({ starts: [0, 10, 30, 60, 160, 170], lastError: undefined });
    expect(counts).toEqual({
      'milena_background_task_runs_total work': 6,
      'milena_background_task_failures_total work': 4,
    });
  });

  it('continues at its interval after a failure if it has no backoff', async () => {
    const { time, task, starts } = setUp({ intervalMs: 100, failing: [1] });
    void task.runNow();
    await time.advance(150);
    expect(starts).toEqual([0, 100]);
  });

  it.each(['stop', 'close'] as const)('drops all that is due at a %s during a run', async (end) => {
    const backoff = { initialMs: 10, maxMs: 10 };
    const { time, task, starts } = setUp({ intervalMs: 10, runMs: 100, backoff, failing: [1] });
    void task.runNow();
    task.trigger();
    const requested = task.runNow();
    await time.advance(10);
    task[end]();
    await time.resolve(Promise.all([task.ended(), requested]));
    expect(time.nowMs()).toBe(100);
    await time.advance(500);
    expect({ starts, isBusy: task.isBusy }).toEqual({ starts: [0], isBusy: false });
  });

  it('can be triggered again after a stop, but not after a close', async () => {
    const { time, task, starts } = setUp({ backoff: { initialMs: 500, maxMs: 500 }, failing: [1] });
    void task.runNow();
    task.stop();
    task.trigger(10);
    await time.advance(100);
    task.close();
    task.trigger();
    await task.runNow();
    await time.advance(1_000);
    expect({ starts, isAborted: task.signal.aborted }).toEqual({ starts: [0, 10], isAborted: true });
  });

  it('does not catch an exception', async () => {
    const run = () => Promise.reject(new Error('bug'));
    const task = new BackgroundTask({ ...createVirtualTime(), meter: noMeter }, { name: 'work', run });
    await expect(task.runNow()).rejects.toThrow('bug');
  });
});
