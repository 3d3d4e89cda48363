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

  constructor(mayBeLost: boolean) {
    this.#safeFrom = mayBeLost ? Infinity : 0;
  }

  /** The highest offset that was ever sent; -1 if there is none. */
  get highest(): number {
    return Math.max(-1, ...this.#commits.map(({ offset }) => offset));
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

  /**
   * Returns a function that gives the offsets which the source may have had at any time since this call; -1 for none. A
   * request without a response may take effect late.
   */
  watchPossible(): () => readonly number[] {
    const safeFrom = this.#safeFrom;
    const last = this.#commits.findLastIndex(({ isAcknowledged }) => isAcknowledged);
    if (last < safeFrom) return () => [-1, ...this.#commits.map(({ offset }) => offset)];
    const isPossible = ({ isAcknowledged }: Commit, at: number) => at >= last || (at >= safeFrom && !isAcknowledged);
    return () => this.#commits.filter(isPossible).map(({ offset }) => offset);
  }
}
