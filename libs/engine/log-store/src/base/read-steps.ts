import type { DiskFile } from '@milena/platform';

/** A request to fill `target` from `position` in `file`. */
export interface FileRead {
  readonly file: DiskFile;
  readonly position: number;
  readonly target: Buffer;
  /** Set if the bytes must come from the file even if this process has a copy, so that corruption shows. */
  readonly skipsCopy?: boolean;
}

/**
 * Work that reads files, and leaves it to its driver where the bytes come from. Each read gets its byte count back, or
 * throws DiskError. Anything may have changed when a read returns, because the driver may have waited for a thread.
 */
export type ReadSteps<T> = Generator<FileRead, T, number>;

/** Serves one read, at once or later. */
type Source = (read: FileRead) => number | Promise<number>;

/** Reads into a new buffer. The result is shorter than `length` only at the end of the file. */
export function* readBytes(file: DiskFile, position: number, length: number): ReadSteps<Buffer> {
  const target = Buffer.allocUnsafe(length);
  const count = length === 0 ? 0 : yield { file, position, target };
  return count < length ? target.subarray(0, count) : target;
}

/** Returns the byte count of a read whose bytes are in memory. */
export function peek({ file, target, position, skipsCopy }: FileRead): number | undefined {
  return skipsCopy === true ? undefined : file.peek(target, position);
}

const fromMemoryOrThread: Source = (read) => peek(read) ?? read.file.read(read.target, read.position);

/** The driver: runs steps without blocking. Returns a promise only if a read has to wait. */
export function runSteps<T>(steps: ReadSteps<T>, source = fromMemoryOrThread): T | Promise<T> {
  const next = advance(steps, steps.next(), source);
  return next instanceof Promise ? resume(steps, next, source) : next.value;
}

/** Like `runSteps`, for a caller that waits anyway. */
export async function awaitSteps<T>(steps: ReadSteps<T>): Promise<T> {
  return runSteps(steps);
}

/** Runs steps whose bytes are all in memory. At the first that are not, abandons them and returns undefined. */
export function peekSteps<T>(steps: ReadSteps<T>, source = peek): T | undefined {
  const next = advance(steps, steps.next(), source);
  return next === undefined ? abandon(steps) : next.value;
}

/** Runs steps on the event loop, which waits for the disk. A node may do so only until it has started its queue. */
export function readAtStartup<T>(steps: ReadSteps<T>): T {
  return runSteps(steps, ({ file, target, position }) => file.pread(target, position)) as T;
}

/** Abandons `steps` and returns undefined if `isStale` is true before their start or after one of their reads. */
export function* unlessStale<T>(isStale: () => boolean, steps: ReadSteps<T>): ReadSteps<T | undefined> {
  if (isStale()) return undefined;
  try {
    let next = steps.next();
    while (next.done !== true) {
      let outcome: number | { readonly error: unknown };
      try {
        outcome = yield next.value;
      } catch (error) {
        outcome = { error };
      }
      if (isStale()) return undefined;
      next = typeof outcome === 'number' ? steps.next(outcome) : steps.throw(outcome.error);
    }
    return next.value;
  } finally {
    abandon(steps);
  }
}

/** Lets the steps close what they have opened. */
function abandon(steps: ReadSteps<unknown>): undefined {
  steps.return(undefined);
}

/** Continues from `from` to the end of the steps, or to the first read for which `source` returns no byte count. */
function advance<T, Miss extends Promise<number> | undefined>(
  steps: ReadSteps<T>,
  from: IteratorResult<FileRead, T>,
  source: (read: FileRead) => number | Miss,
): IteratorReturnResult<T> | Miss {
  let next = from;
  while (next.done !== true) {
    let count: number | Miss;
    try {
      count = source(next.value);
    } catch (error) {
      next = steps.throw(error);
      continue;
    }
    if (typeof count !== 'number') return count;
    next = steps.next(count);
  }
  return next;
}

async function resume<T>(steps: ReadSteps<T>, first: Promise<number>, source: Source): Promise<T> {
  for (let waiting = first; ;) {
    const outcome = await waiting.catch((error: unknown) => ({ error }));
    const next = advance(steps, typeof outcome === 'number' ? steps.next(outcome) : steps.throw(outcome.error), source);
    if (!(next instanceof Promise)) return next.value;
    waiting = next;
  }
}
