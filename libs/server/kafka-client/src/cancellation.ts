import { failure, type Result } from '@milena/model';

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
