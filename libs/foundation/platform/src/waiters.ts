import type { Timers } from './timers';

/** Callers that wait for an event, each with a timeout. `Key` describes what a caller waits for. */
export class Waiters<Key = void> {
  readonly #waiting = new Map<(isWoken: boolean) => void, Key>();

  get size(): number {
    return this.#waiting.size;
  }

  /** Resolves to true when `wake` selects the key, and to false after `timeoutMs`. */
  wait(timers: Timers, timeoutMs: number, key: Key): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isWoken: boolean): void => {
        timer.cancel();
        this.#waiting.delete(end);
        resolve(isWoken);
      };
      const timer = timers.after(timeoutMs, () => end(false));
      this.#waiting.set(end, key);
    });
  }

  /** Ends the waits that `isDue` selects, or all of them, in the order in which they began. */
  wake(isDue: (key: Key) => boolean = () => true): void {
    for (const [end, key] of this.#waiting) if (isDue(key)) end(true);
  }

  /** Ends all waits as if they had timed out. */
  expire(): void {
    for (const end of this.#waiting.keys()) end(false);
  }
}
