import type { ServerConfig } from '@milena/config-schema';
import type { ClientLimit } from './client-limit';

/** What is left to spend: below zero when too much was. */
interface Budget {
  left: number;
  atMs: number;
}

/** Budgets remembered; of more, the one that was made first begins anew. */
const BUDGETS_MAX = 10_000;

/**
 * What clients may still send, fetch or ask for. A budget fills up at the rate of its limit, to what the limit allows in a window:
 * who was quiet may be fast for a while, as with Kafka's rates over a window.
 */
export class Budgets {
  readonly #budgets = new Map<string, Budget>();

  constructor(private readonly windowMs: number) {}

  /**
   * Spends what was used already, and tells how long those who share the limit are to pause, milliseconds. Never longer than a
   * window: what is owed then still is.
   */
  spend({ sharedBy, perSecond }: ClientLimit, amount: number, nowMs: number): number {
    const most = (perSecond * this.windowMs) / 1000;
    const budget = this.#budget(sharedBy, most, nowMs);
    const earned = ((nowMs - budget.atMs) * perSecond) / 1000;
    budget.left = Math.min(most, budget.left + earned) - amount;
    budget.atMs = nowMs;
    if (budget.left >= 0) return 0;
    return Math.min(this.windowMs, Math.ceil((-budget.left * 1000) / perSecond));
  }

  #budget(sharedBy: string, left: number, atMs: number): Budget {
    const known = this.#budgets.get(sharedBy);
    if (known !== undefined) return known;
    const [oldest] = this.#budgets.keys();
    if (this.#budgets.size >= BUDGETS_MAX && oldest !== undefined) this.#budgets.delete(oldest);
    const budget = { left, atMs };
    this.#budgets.set(sharedBy, budget);
    return budget;
  }
}

/** Budgets over the window that a broker is configured to. */
export function quotaBudgets(server: ServerConfig): Budgets {
  return new Budgets(server.number('quota.window.num') * server.number('quota.window.size.seconds') * 1000);
}
