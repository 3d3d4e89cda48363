/** Group commit: runs one flush at a time. The next flush covers everything appended during the previous one. */
export interface GroupFlush<Flush> {
  /** Requests a flush. `onFlushed` receives the last request made before the flush started. */
  request(flush: Flush): void;
  /** Resolves when no flush is in progress. */
  idle(): Promise<void>;
}

/** Creates a GroupFlush. A failed flush is fatal and is never retried, because the data must be considered lost. */
export function createGroupFlush<Flush>(options: {
  flush(target: Flush): Promise<unknown>;
  onFlushed(flush: Flush): void;
  onFatal(error: unknown): void;
}): GroupFlush<Flush> {
  let wanted: Flush | undefined;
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
