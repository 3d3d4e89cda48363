/** An OffsetCommit request to the source. */
interface Commit {
  readonly offset: number;
  isAcknowledged: boolean;
}

/** The offsets that one group has tried to commit for one partition of the source, one request at a time. */
export class SourceCommits {
  readonly #commits: Commit[] = [];
  /** The first commit that the source cannot lose; Infinity while unclean elections can hit its offsets. */
  #safeFrom: number;
  /** The highest offset that the source had stored, for each time that the source was seen to have lost all commits. */
  readonly #losses: number[] = [];

  constructor(private readonly mayBeLost: boolean) {
    this.#safeFrom = mayBeLost ? Infinity : 0;
  }

  /** The offset that was sent last; -1 if there is none. */
  get latest(): number {
    return this.#commits.at(-1)?.offset ?? -1;
  }

  /** Records a request. Call the returned function if it succeeds. */
  sent(offset: number): () => void {
    const commit = { offset, isAcknowledged: false };
    this.#commits.push(commit);
    return () => void (commit.isAcknowledged = true);
  }

  /** Records that the source is healthy again: it loses no later commit, and no earlier request is still in flight. */
  healed(): void {
    this.#safeFrom = this.#commits.length;
  }

  /** Records that the source has no offset of the group at this moment. `highestStored` is -1 if it never had one. */
  foundNone(highestStored: number): void {
    if (this.mayBeLost) this.#losses.push(highestStored);
  }

  /**
   * Returns a function that gives the offsets which a promotion that is requested now may leave; -1 for none. They are
   * those that the source may have had since this call. If the source had none, the mirror keeps its own, which an
   * earlier end or a truncation may have lowered to any value.
   */
  watchPromotion(): () => readonly number[] {
    const atSource = this.#watchSource();
    const earlierLosses = this.#losses.length;
    return () => {
      const highestKept = Math.max(-1, ...this.#losses.slice(earlierLosses));
      return [...atSource(), ...Array(highestKept + 1).keys()];
    };
  }

  /** A request without a response may take effect late. */
  #watchSource(): () => readonly number[] {
    const safeFrom = this.#safeFrom;
    const last = this.#commits.findLastIndex(({ isAcknowledged }) => isAcknowledged);
    if (last < safeFrom) return () => [-1, ...this.#commits.map(({ offset }) => offset)];
    const isPossible = ({ isAcknowledged }: Commit, at: number) => at >= last || (at >= safeFrom && !isAcknowledged);
    return () => this.#commits.filter(isPossible).map(({ offset }) => offset);
  }
}
