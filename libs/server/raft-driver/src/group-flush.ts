import type { LogFlush } from '@milena/raft';

/** Group commit: runs one flush at a time. The next flush covers everything appended during the previous one. */
export interface GroupFlush {
  /** Requests a flush. `onFlushed` receives the last request made before the flush started. */
  request(flush: LogFlush): void;
  /** Resolves when no flush is in progress. */
  idle(): Promise<void>;
}

/** Creates a GroupFlush. A failed flush is fatal and is never retried, because the data must be considered lost. */
export function createGroupFlush(options: {
  flush(target: LogFlush): Promise<unknown>;
  onFlushed(flush: LogFlush): void;
  onFatal(error: unknown): void;
}): GroupFlush {
  let wanted: LogFlush | undefined;
  let running: Promise<void> | undefined;

  async function run(): Promise<void> {
    try {
      while (wanted !== undefined) {
        const target = wanted;
        wanted = undefined;
        await options.flush(target);
        options.onFlushed(target);
      }
      running = undefined;
    } catch (error) {
      options.onFatal(error);
    }
  }

  return {
    request(flush) {
      wanted = flush;
      running ??= run();
    },
    idle: () => running ?? Promise.resolve(),
  };
}
