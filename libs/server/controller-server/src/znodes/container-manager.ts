import { decide } from '@milena/controller';
import type { Timer } from '@milena/platform';
import { decideZnodeExpiry } from '@milena/zookeeper';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** Divides the check interval after a check that deleted something: the parent container may now be empty too. */
const RECHECK_DIVISOR = 10;

/** Deletes container znodes that have become empty and expired TTL znodes, like ZooKeeper's ContainerManager. */
export class ContainerManager {
  #timer: Timer | undefined;

  constructor(
    private readonly controller: ActingController,
    /** `zookeeper.znode.container.check.interval.ms` */
    private readonly intervalMs: number,
  ) {}

  start(): void {
    this.#scheduleCheck(this.intervalMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #scheduleCheck(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.controller.options.platform.timers.after(delayMs, () => this.#check());
  }

  #check(): void {
    const { latestImage, options } = this.controller;
    const { znodesPerishedAtOnceMax } = CONTROLLER_LIMITS;
    const records = decideZnodeExpiry(latestImage.znodes, options.platform.clock.wallMs(), znodesPerishedAtOnceMax);
    this.#scheduleCheck(records.length > 0 ? this.intervalMs / RECHECK_DIVISOR : this.intervalMs);
    if (records.length > 0) {
      this.controller.submitInBackground('delete perished znodes', () => decide(records, undefined));
    }
  }
}
