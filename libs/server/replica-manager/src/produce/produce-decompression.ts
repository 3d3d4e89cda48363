import type { EffectiveServerConfig } from '@milena/config-schema';
import type { Counter, InlineDecompression, Meter } from '@milena/platform';

const BUDGET_KEY = 'produce.decompression.inline.budget.ms';

/** The event loop's budget for decompressing produced batches, and the metric that shows where they were decompressed. */
export class ProduceDecompression implements InlineDecompression {
  budgetMs: number;
  readonly #onEventLoop: Counter;
  readonly #inThreadPool: Counter;

  constructor(meter: Meter, server: EffectiveServerConfig) {
    this.budgetMs = server.number(BUDGET_KEY);
    const counter = (thread: string): Counter =>
      meter.counter('milena_produce_decompressions_total', 'Produced batches that were decompressed.', { thread });
    this.#onEventLoop = counter('event_loop');
    this.#inThreadPool = counter('pool');
  }

  configure(server: EffectiveServerConfig): void {
    this.budgetMs = server.number(BUDGET_KEY);
  }

  count(wasInline: boolean): void {
    (wasInline ? this.#onEventLoop : this.#inThreadPool).add(1);
  }
}
