import { decide, unfinishedLinkRecords } from '@milena/controller';
import { BackgroundTask } from '@milena/platform';
import type { ActingController } from '../acting-controller';

const RETRY_MS = 1_000;

/**
 * Carries the pause, promotion or failover of a link to the topics that its request has not reached, one batch at a
 * time. It runs when the controller becomes active and after such a request has failed, and has no timer otherwise.
 */
export class LinkChangeDriver {
  #isStarted = false;
  readonly #task: BackgroundTask;

  constructor(private readonly controller: ActingController) {
    const { platform, onFatal } = controller.options;
    this.#task = new BackgroundTask(platform, { name: 'mirror-link-change', run: () => this.#step().catch(onFatal) });
  }

  start(): void {
    this.#isStarted = true;
    this.wake();
  }

  stop(): void {
    this.#isStarted = false;
    this.#task.stop();
  }

  /** Schedules the next batch, if the cluster has links. */
  wake(delayMs = 0): void {
    if (this.#isStarted && !this.controller.latestImage.mirrorLinks.isEmpty()) this.#task.trigger(delayMs);
  }

  async #step(): Promise<void> {
    const wallMs = Math.floor(this.controller.options.platform.clock.wallMs());
    const changed = await this.controller.submit(
      (image) => {
        const records = unfinishedLinkRecords(image, wallMs);
        return decide(records, records.length > 0);
      },
      { operation: 'continue the change of a mirror link' },
    );
    if (!changed.ok) {
      this.#task.fail(changed.error.message);
      this.wake(RETRY_MS);
    } else if (changed.value) this.wake();
  }
}
