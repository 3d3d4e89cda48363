import { failure, type Result } from '@milena/model';
import type { Timers } from '@milena/platform';

/** The result of an operation whose signal has aborted or whose client is closed. Its outcome is unknown. */
export const CANCELLED = failure('REQUEST_TIMED_OUT', 'the operation was cancelled');

/** Runs `work`, and calls `onAbort` if the signal aborts meanwhile. Does not start `work` after an abort. */
export async function whileListening<T>(
  signal: AbortSignal,
  onAbort: () => void,
  work: () => Promise<Result<T>>,
): Promise<Result<T>> {
  if (signal.aborted) return CANCELLED;
  signal.addEventListener('abort', onAbort);
  try {
    return await work();
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** Resolves to the result of `work`, or to `CANCELLED` as soon as the signal aborts. */
export function unlessAborted<T>(signal: AbortSignal, work: () => Promise<Result<T>>): Promise<Result<T>> {
  return new Promise((resolve, reject) => {
    whileListening(signal, () => resolve(CANCELLED), work).then(resolve, reject);
  });
}

/** Resolves after `delayMs`, or as soon as the signal aborts. It leaves no timer behind. */
export function pause(timers: Timers, delayMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.after(delayMs, end);
    signal.addEventListener('abort', end);
  });
}
