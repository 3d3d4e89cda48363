// How long the clients pause between two rounds of their work.
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { PAUSE_MS, QUIET_PAUSE_MS } from './workload.ts';

/** Up to this many runnable threads per core, the clients keep their full pace. */
const RUNNABLE_PER_CORE_MAX = 3;
const SAMPLE_MS = 500;
/** The weight of the latest sample in the moving average. */
const SAMPLE_WEIGHT = 0.25;

/** The fourth field of /proc/loadavg is `runnable/total`. */
const runnableThreads = () => parseInt(readFileSync('/proc/loadavg', 'utf8').split(' ')[3]!, 10);

/**
 * Lengthens the pause while threads queue for the cores, at most to that of a quiet period. On a slow machine the full
 * pace would leave a restarted broker so little CPU time that it could not recover within the test's timeouts.
 */
export function startPace(onChange: (pauseMs: number) => void) {
  let perCore = 0;
  let isQuiet = false;
  let pauseMs = PAUSE_MS;
  function update() {
    const loadedMs = Math.round(PAUSE_MS * Math.max(1, perCore / RUNNABLE_PER_CORE_MAX));
    const before = pauseMs;
    pauseMs = isQuiet ? QUIET_PAUSE_MS : Math.min(loadedMs, QUIET_PAUSE_MS);
    if (pauseMs !== before) onChange(pauseMs);
  }
  const timer = setInterval(() => {
    perCore += SAMPLE_WEIGHT * (runnableThreads() / availableParallelism() - perCore);
    update();
  }, SAMPLE_MS);
  return {
    pauseMs: () => pauseMs,
    /** Holds the clients at the pace of a quiet period, or releases them. */
    setQuiet(wanted: boolean) {
      isQuiet = wanted;
      update();
    },
    stop: () => clearInterval(timer),
  };
}
