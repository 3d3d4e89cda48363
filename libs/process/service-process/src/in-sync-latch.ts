import { BackgroundTask, type Platform } from '@milena/platform';

const POLL_MS = 500;

/**
 * The state behind `/readyz?isr=true`: whether a node has been in sync once since it started. The latch never opens
 * again, so that neither a later ISR change nor the loss of the controller takes a serving broker out of its Service.
 * It polls by itself, so that a probe costs nothing and the result does not depend on when probes arrive.
 */
export class InSyncLatch {
  #waitsFor: string | undefined = 'the node is starting';
  readonly #task: BackgroundTask;

  /** `check` returns what the node is waiting for, or undefined if it is in sync. It must not throw. */
  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'>,
    private readonly check: () => Promise<string | undefined> | string | undefined,
  ) {
    this.#task = new BackgroundTask(platform, { name: 'in-sync-check', run: () => this.#poll() });
  }

  /** What the node is waiting for; undefined from the first time that it was in sync until `stop`. */
  get waitsFor(): string | undefined {
    return this.#task.isClosed ? 'the node is stopping' : this.#waitsFor;
  }

  start(): void {
    void this.#task.runNow();
  }

  stop(): void {
    this.#task.close();
  }

  async #poll(): Promise<void> {
    this.#waitsFor = await this.check();
    if (this.#task.isClosed) return;
    if (this.#waitsFor === undefined) this.platform.logger.info('in sync for the first time since the start');
    else this.#task.trigger(POLL_MS);
  }
}
