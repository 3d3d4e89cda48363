import type { World } from '../../world';

/** The outcome of a transaction, as its producer saw it. */
type Outcome = 'open' | 'committed' | 'aborted';

/** Records of one transaction, in all partitions. */
interface Written {
  readonly values: readonly string[];
  outcome: Outcome;
  /** Whether a `read_committed` consumer has seen any of its records. */
  isRead: boolean;
}

/**
 * Checks what `read_committed` consumers read against the outcomes that producers saw. T4: a transaction is read
 * completely or not at all. T5: no record is read from a transaction that is aborted or not yet decided. T11: the
 * outcome that a producer saw matches the logs.
 */
export class TransactionHistory {
  readonly #transactions = new Set<Written>();
  readonly #byValue = new Map<string, Written>();

  constructor(private readonly world: World) {}

  get committed(): number {
    return [...this.#transactions].filter(({ outcome }) => outcome === 'committed').length;
  }

  /** Records a transaction that is about to write these unique values. Call the returned function with its outcome. */
  begins(values: readonly string[]): (outcome: Exclude<Outcome, 'open'>) => void {
    const written: Written = { values, outcome: 'open', isRead: false };
    this.#transactions.add(written);
    for (const value of values) this.#byValue.set(value, written);
    return (outcome) => {
      written.outcome = outcome;
      if (outcome === 'aborted' && written.isRead) this.#reportAborted(values.join(), 'a consumer');
    };
  }

  /** Checks a value that a `read_committed` consumer read. */
  read(value: string, reader: string): void {
    const written = this.#byValue.get(value);
    if (written === undefined) {
      this.world.report('T5 no aborted read', `${reader} read ${value}, which no producer wrote`);
      return;
    }
    written.isRead = true;
    if (written.outcome === 'aborted') this.#reportAborted(value, reader);
  }

  #reportAborted(what: string, reader: string): void {
    this.world.report('T5 no aborted read', `${reader} read ${what}, whose transaction was aborted`);
  }

  /** Checks the final `read_committed` contents of all partitions. `values` includes any duplicates. */
  concludes(values: readonly string[]): void {
    const found = new Map<string, number>();
    for (const value of values) {
      this.read(value, 'the last reader');
      found.set(value, (found.get(value) ?? 0) + 1);
    }
    for (const { values: written, outcome, isRead } of this.#transactions) {
      const counts = written.map((value) => found.get(value) ?? 0);
      const twice = written.find((_, index) => (counts[index] ?? 0) > 1);
      if (twice !== undefined) this.world.report('T1 no duplicate', `${twice} appears ${found.get(twice)} times`);
      const there = counts.filter((count) => count > 0).length;
      if (there > 0 && there < written.length) {
        this.world.report('T4 atomic transactions', `of ${written.join()} only ${there} can be read`);
      } else if (outcome === 'committed' && there === 0) {
        this.world.report('T11 outcome matches the response', `${written.join()} was committed and cannot be read`);
      } else if (isRead && there === 0) {
        this.world.report('T5 no aborted read', `${written.join()} was read before, and is gone`);
      }
    }
  }
}
