import { timestampMs } from '@milena/model';
import type { Clock } from '@milena/platform';

/** The wall clock and the monotonic clock of the operating system. */
export const nodeClock: Clock = {
  wallMs: () => timestampMs(Date.now()),
  monotonicMs: () => performance.now(),
};
