import type { MetadataRecord } from '@milena/metadata';
import type { World } from '../world';

type Fate = 'requested' | 'acknowledged' | 'nothing done' | 'unknown';

/**
 * Checks that config changes are linearizable. Each value is set only once, so the log shows when it took effect. An
 * acknowledged change is committed between request and response; a rejected one is never committed.
 */
export class ConfigHistory {
  readonly #fates = new Map<string, Fate>();
  readonly #committed = new Set<string>();

  constructor(private readonly world: World) {}

  /** Number of acknowledged config changes. */
  get acknowledged(): number {
    return [...this.#fates.values()].filter((fate) => fate === 'acknowledged').length;
  }

  /** Records that a request with a new, unique value is about to be sent. */
  requested(value: string): void {
    this.#fates.set(value, 'requested');
  }

  /** Checks the outcome of a request as its caller saw it. */
  ended(value: string, fate: Exclude<Fate, 'requested'>): void {
    this.#fates.set(value, fate);
    const isCommitted = this.#committed.has(value);
    if (fate === 'acknowledged' && !isCommitted) {
      this.world.report('linearizability', `the value ${value} was acknowledged and is not committed`);
    }
    if (fate === 'nothing done' && isCommitted) this.#reportRejectedButCommitted(value);
  }

  /** Checks newly committed records. */
  committed(records: readonly MetadataRecord[]): void {
    for (const record of records) {
      if (record.type !== 'ConfigRecord' || record.value === undefined) continue;
      const fate = this.#fates.get(record.value);
      if (fate === undefined) continue;
      this.#committed.add(record.value);
      if (fate === 'nothing done') this.#reportRejectedButCommitted(record.value);
    }
  }

  #reportRejectedButCommitted(value: string): void {
    this.world.report('linearizability', `the value ${value} took effect although its request was rejected`);
  }
}
