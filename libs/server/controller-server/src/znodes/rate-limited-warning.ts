import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** A rate-limited warning, for conditions that can occur thousands of times per second. */
export class RateLimitedWarning {
  #lastMs = -Infinity;

  constructor(
    private readonly controller: Pick<ActingController, 'options' | 'nowMs'>,
    private readonly message: string,
  ) {}

  log(facts: Readonly<Record<string, unknown>>): void {
    const nowMs = this.controller.nowMs();
    if (nowMs - this.#lastMs < CONTROLLER_LIMITS.rareWarningPauseMs) return;
    this.#lastMs = nowMs;
    this.controller.options.platform.logger.warn(this.message, facts);
  }
}
