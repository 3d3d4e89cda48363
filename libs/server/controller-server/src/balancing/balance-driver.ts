import { BalanceExecutor, decide, hasBalancingWork, type BalancePlan } from '@milena/controller';
import { randomUuid } from '@milena/model';
import type { Timer } from '@milena/platform';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { logBalancing } from './log-balancing';

/** Runs the BalanceExecutor on the active controller. It has no timer while the metadata holds no work for it. */
export class BalanceDriver {
  /** Undefined while this controller is not active. */
  #executor: BalanceExecutor | undefined;
  #timer: Timer | undefined;
  /** Whether a step is scheduled or waits for its commit. */
  #isBusy = false;

  constructor(private readonly controller: ActingController) {}

  start(): void {
    this.#executor = new BalanceExecutor();
    this.wake();
  }

  stop(): void {
    this.#executor = undefined;
    this.#isBusy = false;
    this.#timer?.cancel();
  }

  /** Schedules a step if there is work. Call it after every append. */
  wake(): void {
    const executor = this.#executor;
    if (executor === undefined || this.#isBusy || !hasBalancingWork(this.controller.latestImage)) return;
    const { platform, onFatal } = this.controller.options;
    this.#isBusy = true;
    this.#timer = platform.timers.after(executor.isPlanning ? 0 : CONTROLLER_LIMITS.balanceStepMs, () => {
      this.#step(executor).catch(onFatal);
    });
  }

  /** Passes on a requested plan whose first batch was appended. */
  adopt(plan: BalancePlan): void {
    this.#executor?.adopt(plan);
  }

  async #step(executor: BalanceExecutor): Promise<void> {
    const { controller } = this;
    const { clock, random, logger } = controller.options.platform;
    const before = controller.latestImage;
    const records = executor.step(before, {
      defaults: controller.defaults,
      nowMs: controller.nowMs(),
      wallMs: Math.floor(clock.wallMs()),
      newId: () => randomUuid((count) => random.bytes(count)),
    });
    if (records.length > 0) {
      // A failed batch needs no handling: the next step derives it from the image again.
      const outcome = await controller.submit(() => decide(records, undefined), { operation: 'balance' });
      if (outcome.ok) logBalancing(logger, before, records);
    }
    if (this.#executor !== executor) return;
    this.#isBusy = false;
    this.wake();
  }
}
