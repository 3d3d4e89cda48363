/**
 * Work that reads files, and leaves it to its caller whether those reads block. Each yielded function makes a few `pread`
 * calls, and its result is passed back. A read that misses the cache aborts the function, which must therefore be repeatable.
 */
export type ReadSteps<T> = Generator<() => unknown, T, unknown>;

/** Makes `read` one step, and returns its result. */
export function* readStep<T>(read: () => T): ReadSteps<T> {
  return (yield read) as T;
}

/** Runs all steps on the event loop. */
export function runReadSteps<T>(steps: ReadSteps<T>): T {
  let next = steps.next();
  while (next.done !== true) next = steps.next(next.value());
  return next.value;
}
