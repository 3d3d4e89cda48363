import { BatchingSender } from './batching-sender';
import { DEFAULT_PAUSE_GRACE } from './pause-grace';

/** A sender that retries failed batches of at most two entries. The spec fires its timers and completes its requests. */
function setUp() {
  const delays: number[] = [];
  const batches: Record<string, number>[] = [];
  let onTimer: (() => void) | undefined;
  let complete: (isOk: boolean) => void = () => {};
  const sender: BatchingSender<string, number, boolean> = new BatchingSender({
    timers: {
      pauseGrace: DEFAULT_PAUSE_GRACE,
      after(delayMs, run) {
        delays.push(delayMs);
        onTimer = run;
        return { cancel: () => (onTimer = undefined) };
      },
    },
    backoff: { initialMs: 10, maxMs: 100 },
    batchEntriesMax: 2,
    send(batch) {
      batches.push(Object.fromEntries(batch));
      return new Promise<boolean>((resolve) => (complete = resolve));
    },
    onResponse(batch, isOk) {
      if (isOk) return 'continue';
      for (const [key, value] of batch) sender.requeue(key, value);
      return 'back off';
    },
  });
  const roundTrip = async (isOk: boolean, whileInFlight = () => {}) => {
    onTimer?.();
    whileInFlight();
    complete(isOk);
    await Promise.resolve();
  };
  return { sender, delays, batches, roundTrip };
}

describe('BatchingSender', () => {
  it('sends the latest value of each key, in batches of bounded size', async () => {
    const { sender, delays, batches, roundTrip } = setUp();
    ['a', 'b', 'a', 'c'].forEach((key, index) => sender.enqueue(key, index));
    await roundTrip(true);
    await roundTrip(true);
    expect(batches).toEqual([{ a: 2, b: 1 }, { c: 3 }]);
    expect(delays).toEqual([0, 0]);
  });

  it('backs off after each failure, and resets the backoff after a success', async () => {
    const { sender, delays, roundTrip } = setUp();
    sender.enqueue('a', 1);
    await roundTrip(false);
    await roundTrip(false);
    await roundTrip(true, () => sender.enqueue('b', 1));
    await roundTrip(false);
    expect(delays).toEqual([0, 10, 20, 0, 10]);
  });

  it('does not replace a newer entry with a retry', async () => {
    const { sender, batches, roundTrip } = setUp();
    sender.enqueue('a', 1);
    await roundTrip(false, () => sender.enqueue('a', 2));
    await roundTrip(true);
    expect(batches).toEqual([{ a: 1 }, { a: 2 }]);
  });

  it('does not retry after it is closed', async () => {
    const { sender, delays, roundTrip } = setUp();
    sender.enqueue('a', 1);
    await roundTrip(false, () => sender.close());
    expect(delays).toEqual([0]);
  });
});
