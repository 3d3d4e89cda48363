import { decide } from '@milena/controller';
import { BackgroundTask } from '@milena/platform';
import { decideZnodeExpiry } from '@milena/zookeeper';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** Divides the check interval after a check that deleted something: the parent container may now be empty too. */
const RECHECK_DIVISOR = 10;

/** Deletes container znodes that have become empty and expired TTL znodes, like ZooKeeper's ContainerManager. */
export class ContainerManager {
  readonly #task: BackgroundTask;

  constructor(
    private readonly controller: ActingController,
    /** `zookeeper.znode.container.check.interval.ms` */
    private readonly intervalMs: number,
  ) {
    this.#task = new BackgroundTask(controller.options.platform, { name: 'znode-expiry', run: () => this.#check() });
  }

  start(): void {
    this.#task.trigger(this.intervalMs);
  }

  stop(): void {
    this.#task.stop();
  }

  #check(): void {
    const { latestImage, options } = this.controller;
    const { znodesPerishedAtOnceMax } = CONTROLLER_LIMITS;
    const records = decideZnodeExpiry(latestImage.znodes, options.platform.clock.wallMs(), znodesPerishedAtOnceMax);
    this.#task.trigger(records.length > 0 ? this.intervalMs / RECHECK_DIVISOR : this.intervalMs);
    if (records.length > 0) {
      this.controller.submitInBackground('delete perished znodes', () => decide(records, undefined));
    }
  }
}
