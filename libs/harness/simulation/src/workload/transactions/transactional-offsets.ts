import type { World } from '../../world';

const INVARIANT = 'T10 offsets of transactions';

/**
 * T10: OffsetFetch returns an offset of a transaction only if that transaction committed. With `require_stable` it returns the
 * latest one, and none while a pending offset can still replace it (KIP-447). One producer commits growing offsets for the group,
 * and fetches only before it sends EndTxn or after it knows the outcome.
 */
export class TransactionalOffsets {
  /** -1 stands for no offset. */
  readonly #committed = new Set([-1]);
  #latest = -1;
  #pending: { readonly offset: number; wasIgnored: boolean } | undefined;

  constructor(
    private readonly world: World,
    private readonly group: string,
  ) {}

  /** Records a successful TxnOffsetCommit. */
  pending(offset: number): void {
    this.#pending = { offset, wasIgnored: false };
  }

  /** Records the end of the open transaction. */
  ended(outcome: 'committed' | 'aborted'): void {
    const pending = this.#pending;
    this.#pending = undefined;
    if (pending === undefined || outcome === 'aborted') return;
    this.#committed.add(pending.offset);
    this.#latest = pending.offset;
    // Reported only now, because a transaction that had timed out had no pending offset any more.
    if (pending.wasIgnored) this.#report(`a stable offset was returned while ${pending.offset} was pending`);
  }

  /**
   * Checks an offset from OffsetFetch. `isLatest`: the current coordinator responded to a request with
   * `require_stable`.
   */
  fetched(offset: number, { isLatest }: { readonly isLatest: boolean }): void {
    if (!this.#committed.has(offset)) this.#report(`offset ${offset} was returned, but no transaction committed it`);
    if (!isLatest) return;
    if (offset !== this.#latest) this.#report(`offset ${offset} was returned after ${this.#latest} was committed`);
    if (this.#pending !== undefined) this.#pending.wasIgnored = true;
  }

  #report(message: string): void {
    this.world.report(INVARIANT, `group ${this.group}: ${message}`);
  }
}
