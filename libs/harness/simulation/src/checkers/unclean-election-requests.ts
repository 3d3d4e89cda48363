/** Tracks the unclean elections that an operator has requested, from the request until its outcome is certain. */
export class UncleanElectionRequests {
  readonly #open = new Map<string, number>();

  /** Records a request for a partition. Call the returned function once the request can no longer take effect. */
  open(topicName: string, partition: number): () => void {
    const key = `${topicName}-${partition}`;
    this.#open.set(key, (this.#open.get(key) ?? 0) + 1);
    return () => void this.#open.set(key, (this.#open.get(key) ?? 1) - 1);
  }

  /** Whether a pending request may explain an unclean election of the partition. */
  covers(topicName: string, partition: number): boolean {
    return (this.#open.get(`${topicName}-${partition}`) ?? 0) > 0;
  }
}
