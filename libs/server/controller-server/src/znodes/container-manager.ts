import { decide } from '@milena/controller';
import type { Timer } from '@milena/platform';
import { decidePerished } from '@milena/zookeeper';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** Divides the check interval after a check that deleted something: the parent container may now be empty too. */
const HASTE = 10;

/** Deletes container znodes that have become empty and expired TTL znodes, like ZooKeeper's ContainerManager. */
export class ContainerManager {
  #timer: Timer | undefined;

  constructor(
    private readonly controller: ActingController,
    /** `zookeeper.znode.container.check.interval.ms` */
    private readonly intervalMs: number,
  ) {}

  start(): void {
    this.#lookAfter(this.intervalMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #lookAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.controller.options.platform.timers.after(delayMs, () => this.#look());
  }

  #look(): void {
    const { latestImage, options } = this.controller;
    const { znodesPerishedAtOnceMax } = CONTROLLER_LIMITS;
    const records = decidePerished(latestImage.znodes, options.platform.clock.wallMs(), znodesPerishedAtOnceMax);
    this.#lookAfter(records.length > 0 ? this.intervalMs / HASTE : this.intervalMs);
    if (records.length > 0) {
      this.controller.submitInBackground('delete perished znodes', () => decide(records, undefined));
    }
  }
}
