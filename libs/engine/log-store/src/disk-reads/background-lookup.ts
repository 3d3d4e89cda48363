import { MalformedInput } from '@milena/bytes';
import { DiskError } from '@milena/platform';
import type { LogState } from '../log-state';

/** Serves a caller that polls and cannot wait for the disk. At most one of its lookups is in flight. */
export class BackgroundLookup {
  #isRunning = false;
  #error: DiskError | MalformedInput | undefined;

  constructor(private readonly log: Pick<LogState, 'queue' | 'reads'>) {}

  /**
   * Runs `lookUp`, which must remember what it finds, and returns true. If that would block, returns false and runs it off the
   * event loop, for a later call. Throws DiskError and MalformedInput, also those of the last run in the background.
   */
  attempt(lookUp: () => void): boolean {
    const error = this.#error;
    this.#error = undefined;
    if (error !== undefined) throw error;
    if (this.log.queue.ifCached(() => (lookUp(), true)) === true) return true;
    if (!this.#isRunning) void this.#run(lookUp);
    return false;
  }

  async #run(lookUp: () => void): Promise<void> {
    const { queue, reads } = this.log;
    this.#isRunning = true;
    try {
      await reads.runInBackground(async () => queue.withoutBlocking(lookUp));
    } catch (error) {
      if (!(error instanceof DiskError || error instanceof MalformedInput)) throw error;
      this.#error = error;
    } finally {
      this.#isRunning = false;
    }
  }
}
