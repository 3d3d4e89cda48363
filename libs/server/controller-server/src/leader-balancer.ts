import { decide, partitionRules, PreferredLeaders } from '@milena/controller';
import { BackgroundTask, sleep } from '@milena/platform';
import type { ActingController } from './acting-controller';
import { eventTrace, type EventTrace } from './tracing/event-trace';

/** The configuration of automatic leader rebalancing. */
export interface LeaderBalancerSettings {
  /** `auto.leader.rebalance.enable`. */
  readonly isEnabled: boolean;
  /** `leader.imbalance.check.interval.seconds`, in milliseconds. */
  readonly intervalMs: number;
  /** `leader.imbalance.per.broker.percentage`. */
  readonly percentage: number;
}

/**
 * Periodically checks for leader imbalance and runs preferred leader elections in small batches.
 *
 * A check skips the brokers that were unfenced less than half an interval ago, because clients may still be recovering
 * from the outage. Moving a coordinator restarts the session timeout of every member, also of a lost member for which
 * its group is waiting. Kafka does not skip them.
 */
export class LeaderBalancer {
  /** The time at which each broker was last unfenced. A check removes the entries that it does not skip. */
  readonly #unfencedMs = new Map<number, number>();
  readonly #task: BackgroundTask;
  /** Incremented when this controller stops being active, which ends the check in progress. */
  #generation = 0;

  constructor(
    private readonly controller: ActingController,
    private readonly settings: LeaderBalancerSettings,
  ) {
    const { platform, onFatal } = controller.options;
    this.#task = new BackgroundTask(platform, {
      name: 'preferred-leader-election',
      intervalMs: settings.intervalMs,
      run: () => {
        const event = eventTrace(platform.tracer, { name: 'preferred leader election' });
        const rebalanced = this.#rebalance(event).catch(onFatal);
        event?.covers(rebalanced);
        return rebalanced;
      },
    });
  }

  start(): void {
    if (this.settings.isEnabled) this.#task.trigger(this.settings.intervalMs);
  }

  noteUnfenced(brokerId: number): void {
    if (this.settings.isEnabled) this.#unfencedMs.set(brokerId, this.controller.nowMs());
  }

  stop(): void {
    this.#generation += 1;
    this.#task.stop();
  }

  async #rebalance(event: EventTrace | undefined): Promise<void> {
    const generation = this.#generation;
    const { controller } = this;
    for (const [brokerId, unfencedMs] of this.#unfencedMs)
      if (controller.nowMs() - unfencedMs >= this.settings.intervalMs / 2) this.#unfencedMs.delete(brokerId);
    const leaders = new PreferredLeaders(controller.latestImage, this.settings.percentage, this.#unfencedMs);
    let elections = 0;
    while (generation === this.#generation && !leaders.isDone) {
      const image = controller.latestImage;
      const records = leaders.step(image, { rulesOf: partitionRules(image, controller.defaults) });
      if (records.length > 0) {
        const outcome = await controller.submit(() => decide(records, undefined), {
          operation: 'elect preferred leaders',
          event,
        });
        // The next check retries the elections that failed.
        if (!outcome.ok) {
          this.#task.fail(outcome.error.message);
          break;
        }
        elections += records.length;
      }
      await sleep(controller.options.platform.timers, 0);
    }
    if (elections > 0)
      controller.options.platform.logger.info('rebalanced leadership to preferred replicas', { elections });
  }
}
