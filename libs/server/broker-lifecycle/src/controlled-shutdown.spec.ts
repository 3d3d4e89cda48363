import { createVirtualTime } from '@milena/platform/testing';
import { ControlledShutdown } from './controlled-shutdown';

it('waits as long as partitions are handed over, and gives up when that stalls', async () => {
  const time = createVirtualTime();
  const onProgress = jest.fn();
  const onGivenUp = jest.fn();
  let remaining = 10;
  const options = { timers: time.timers, stallTimeoutMs: 5_000, remaining: () => remaining, onProgress, onGivenUp };
  const shutdown = new ControlledShutdown(options);
  for (remaining of [8, 6, 4, 5]) {
    await time.advance(4_000);
    shutdown.heartbeatEnded({ hasFailed: false });
  }
  expect([onProgress.mock.calls.length, onGivenUp.mock.calls]).toEqual([3, []]);
  await time.advance(1_000);
  await shutdown.ended;
  expect(onGivenUp.mock.calls).toEqual([['controlled shutdown timed out']]);
});
