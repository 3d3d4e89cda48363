import type { World } from '../../world';

/** The known offset commits of one group for one partition. */
interface KnownCommits {
  /** The last acknowledged offset, and the broker that acknowledged it. */
  acknowledged: { readonly offset: number; readonly nodeId: number } | undefined;
  /** Offsets of commits with an unknown outcome, which may take effect at any later time. */
  readonly uncertain: Set<number>;
}

/**
 * Checks G3 and G4: a committed offset never goes back, and OffsetFetch after an acknowledged commit returns at least
 * that offset, unless a commit with an unknown outcome took effect late. As in Kafka, a deposed coordinator may respond
 * from stale state, so during faults only responses from the broker that acknowledged are checked; at the end, any
 * response is.
 */
export class CommittedOffsets {
  readonly #known = new Map<string, KnownCommits>();

  constructor(private readonly world: World) {}

  /** Number of acknowledged commits so far. */
  acknowledged = 0;

  /** Records a commit that the coordinator on `nodeId` acknowledged. */
  committed(group: string, offset: number, nodeId: number): void {
    this.acknowledged += 1;
    this.#of(group).acknowledged = { offset, nodeId };
  }

  /** Records a commit whose outcome is unknown. */
  uncertain(group: string, offset: number): void {
    this.#of(group).uncertain.add(offset);
  }

  /** Records that the partition has a new owner. Pending commits of the former owner must not take effect (G2). */
  takenOver(group: string): void {
    this.#of(group).uncertain.clear();
  }

  /** Checks the response to an OffsetFetch that was sent after all commits recorded so far; -1 means no offset. */
  fetched(group: string, offset: number, nodeId: number): void {
    if (this.#of(group).acknowledged?.nodeId === nodeId) this.#check(group, offset, `broker ${nodeId}`);
  }

  /** Checks the final offset, when no request is in flight. */
  concludes(group: string, offset: number): void {
    this.#check(group, offset, 'the final check');
  }

  #check(group: string, offset: number, by: string): void {
    const { acknowledged, uncertain } = this.#of(group);
    if (acknowledged === undefined || offset >= acknowledged.offset || uncertain.has(offset)) return;
    const description = `${acknowledged.offset} was acknowledged by broker ${acknowledged.nodeId}`;
    this.world.report(
      'G3 committed offset never goes back',
      `${group} is at offset ${offset} according to ${by}; ${description}`,
    );
  }

  #of(group: string): KnownCommits {
    const known = this.#known.get(group) ?? { acknowledged: undefined, uncertain: new Set() };
    this.#known.set(group, known);
    return known;
  }
}
