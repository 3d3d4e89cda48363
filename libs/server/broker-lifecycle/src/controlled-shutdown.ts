import type { Timer, Timers } from '@milena/platform';

export interface ControlledShutdownOptions {
  readonly timers: Timers;
  readonly stallTimeoutMs: number;
  /** The number of partitions that the broker could still hand over, according to its metadata. */
  readonly remaining: () => number;
  readonly onProgress: () => void;
  readonly onGivenUp: (reason: string) => void;
}

/** Decides how long a stopping broker waits for the controller: as long as its partitions are being handed over. */
export class ControlledShutdown {
  readonly ended: Promise<void>;
  #resolve = (): void => undefined;
  /** Undefined once the wait has ended. */
  #timeout: Timer | undefined;
  /** The lowest result of `remaining`. Only a lower one is progress, which bounds the wait. */
  #fewestRemaining: number;

  constructor(private readonly options: ControlledShutdownOptions) {
    this.ended = new Promise((resolve) => (this.#resolve = resolve));
    this.#fewestRemaining = options.remaining();
    this.#restartTimeout();
  }

  /** Call after each heartbeat that has not approved the shutdown. */
  heartbeatEnded({ hasFailed }: { readonly hasFailed: boolean }): void {
    if (this.#timeout === undefined) return;
    const remaining = this.options.remaining();
    // Waiting for the next controller would gain nothing.
    if (hasFailed && remaining === 0) return this.giveUp('no active controller');
    if (remaining >= this.#fewestRemaining) return;
    this.#fewestRemaining = remaining;
    this.#restartTimeout();
    this.options.onProgress();
  }

  giveUp(reason: string): void {
    this.options.onGivenUp(reason);
    this.end();
  }

  end(): void {
    this.#timeout?.cancel();
    this.#timeout = undefined;
    this.#resolve();
  }

  #restartTimeout(): void {
    const { timers, stallTimeoutMs } = this.options;
    this.#timeout?.cancel();
    this.#timeout = timers.after(stallTimeoutMs, () => this.giveUp('controlled shutdown timed out'));
  }
}
