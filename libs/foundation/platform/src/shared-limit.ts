/**
 * A limit on calls or bytes that principals share. A principal may hold only as much as is still free, so it takes about
 * half at most, and the others are still admitted. The first holder is admitted with any amount.
 */
export class SharedLimit {
  readonly #held = new Map<string, number>();
  #total = 0;

  constructor(private readonly max: number) {}

  /** Whether the principal may hold `amount` more. */
  admits(principal: string, amount: number): boolean {
    return this.#total === 0 || this.#heldBy(principal) + amount <= this.max - this.#total;
  }

  /** Adds to what the principal holds. A negative amount releases it. */
  add(principal: string, amount: number): void {
    const held = this.#heldBy(principal) + amount;
    if (held === 0) this.#held.delete(principal);
    else this.#held.set(principal, held);
    this.#total += amount;
  }

  #heldBy(principal: string): number {
    return this.#held.get(principal) ?? 0;
  }
}
