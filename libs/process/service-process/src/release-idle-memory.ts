import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Logger, Meter } from '@milena/platform';
import { ReleaseSchedule } from './release-schedule';

const SAMPLE_INTERVAL_MS = 5_000;

/**
 * V8's `gc` function. The `last-resort` flavor releases all the memory it can, including the young generation's
 * reserve.
 */
type Collect = (options: {
  readonly type: 'major';
  readonly flavor: 'last-resort';
  readonly execution: 'async';
}) => Promise<void>;

/**
 * Returns heap memory to the operating system after a burst of load. V8 does not collect while nothing is allocated, so
 * an idle process would hold its peak heap forever. When the process is idle and its heap has been much larger than after
 * the last release, this forces one full GC. The pause is tens of milliseconds, because heaps with much live data are
 * skipped. The timer does not keep the process alive.
 */
export function releaseIdleMemory(
  { logger, meter }: { readonly logger: Logger; readonly meter: Meter },
  intervalMs = SAMPLE_INTERVAL_MS,
): void {
  const releases = meter.counter(
    'milena_idle_memory_releases_total',
    'Garbage collections forced to return the memory of an idle process.',
  );
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as Collect;
  const schedule = new ReleaseSchedule(getHeapStatistics().total_heap_size);
  let isCollecting = false;
  let before = performance.eventLoopUtilization();

  async function release(heapBytes: number): Promise<void> {
    isCollecting = true;
    const startedMs = performance.now();
    await collect({ type: 'major', flavor: 'last-resort', execution: 'async' });
    const nowMs = performance.now();
    const restBytes = getHeapStatistics().total_heap_size;
    schedule.released({ nowMs, pauseMs: nowMs - startedMs, heapBytes: restBytes });
    logger.debug('released idle heap memory', { heapBytes, restBytes, pauseMs: Math.round(nowMs - startedMs) });
    releases.add(1);
    isCollecting = false;
  }

  setInterval(() => {
    const now = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(now, before);
    before = now;
    if (isCollecting) return;
    const heapBytes = getHeapStatistics().total_heap_size;
    if (schedule.isDue({ nowMs: performance.now(), utilization, heapBytes, oldBytes: oldBytes() })) {
      // A failure only leaves the memory allocated. No further release is attempted.
      release(heapBytes).catch((error: unknown) =>
        logger.warn('failed to release idle heap memory; continuing without further attempts', { error }),
      );
    }
  }, intervalMs).unref();
}

/** Bytes used outside of the young generation. */
function oldBytes(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, { space_used_size: used }) => sum + used, 0);
}
