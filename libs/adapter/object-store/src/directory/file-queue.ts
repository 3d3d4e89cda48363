import { ConcurrencyLimiter } from '@milena/platform';
import { StoreFailure, type StoreCall } from '../store-backend';

/** Runs one file system operation, of a call to the store, when it is that operation's turn. */
export type RunInQueue = <T>(operation: () => Promise<T>) => Promise<T>;

const DENIED_CODES = ['EACCES', 'EPERM', 'EROFS'];

/** Whether a file system operation failed with one of these system error codes. */
export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Resolves to undefined instead of failing if the path, or a directory of the path, does not exist. */
export function unlessMissing<T>(operation: Promise<T>): Promise<T | undefined> {
  return operation.catch((error: unknown) => {
    if (!hasCode(error, 'ENOENT', 'ENOTDIR')) throw error;
    return undefined;
  });
}

/**
 * Runs file system operations one at a time. An operation on a hung network file system occupies a thread of Node's
 * pool for ever, and the broker's logs need that pool for their own fsyncs and reads.
 */
export class FileQueue {
  readonly #limiter = new ConcurrencyLimiter(() => 1);

  /** The operations of a call report its progress, and leave the queue when the call fails. */
  for(call: StoreCall): RunInQueue {
    return async (operation) => {
      const result = await this.#limiter.run(operation, call.signal).catch((error: unknown) => {
        throw hasCode(error, ...DENIED_CODES) ? new StoreFailure('denied', (error as Error).message) : error;
      });
      call.reportProgress();
      return result;
    };
  }

  /** Runs an operation that releases a resource, also after its call has failed. Ignores errors. */
  async cleanUp(operation: () => Promise<unknown>): Promise<void> {
    await this.#limiter.run(operation).catch(() => {});
  }
}
