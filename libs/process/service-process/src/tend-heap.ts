import { performance } from 'node:perf_hooks';
import type { Logger } from '@milena/platform';
import { idleMemoryReleaser } from './release-idle-memory';
import { widenYoungGenerationWhenBusy } from './widen-young-generation';

const LOOK_EVERY_MS = 5_000;

/** Periodically adapts the V8 heap to the load of the process (decision 52). Does not keep the process alive. */
export function tendHeap(logger: Logger, lookEveryMs = LOOK_EVERY_MS): void {
  const releaseWhenIdle = idleMemoryReleaser(logger);
  let before = performance.eventLoopUtilization();
  const look = (): void => {
    const now = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(now, before);
    before = now;
    widenYoungGenerationWhenBusy(utilization);
    releaseWhenIdle(utilization);
  };
  setInterval(look, lookEveryMs).unref();
}
