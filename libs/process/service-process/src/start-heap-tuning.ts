import { performance } from 'node:perf_hooks';
import type { Logger } from '@milena/platform';
import { idleMemoryReleaser } from './release-idle-memory';
import { widenYoungGenerationWhenBusy } from './widen-young-generation';

const SAMPLE_INTERVAL_MS = 5_000;

/** Periodically adapts the V8 heap to the load of the process (decision 52). Does not keep the process alive. */
export function startHeapTuning(logger: Logger, lookEveryMs = SAMPLE_INTERVAL_MS): void {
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
