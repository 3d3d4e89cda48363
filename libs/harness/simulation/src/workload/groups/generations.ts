import type { World } from '../../world';

/** A member id and the generation in which a member of a classic group sends a request. */
export interface Membership {
  readonly memberId: string;
  readonly generationId: number;
}

/** What the leader of a classic group assigns to one member. */
export interface Assignment {
  readonly generationId: number;
  /** Identifies the leader's SyncGroup request. The assignments within one request are disjoint. */
  readonly source: string;
  readonly partitions: readonly number[];
}

/**
 * The generations of a classic group. A generation counts from its first successful SyncGroup, because only then is it
 * persisted: the next coordinator may use the number of an earlier one again. G1: all members of a generation get their
 * assignments from one SyncGroup request of that generation. G2: no offset commit of an older generation succeeds.
 */
export class Generations {
  readonly #sources = new Map<number, string>();
  #latest = 0;

  constructor(
    private readonly world: World,
    private readonly group: string,
  ) {}

  /** Checks the assignment from a successful SyncGroup. */
  synced({ memberId, generationId }: Membership, assignment: Assignment): void {
    const source = this.#sources.get(generationId) ?? assignment.source;
    this.#sources.set(generationId, source);
    this.#latest = Math.max(this.#latest, generationId);
    if (assignment.generationId === generationId && assignment.source === source) return;
    const got = `assignment ${assignment.source} of generation ${assignment.generationId}`;
    const message = `${this.group}: ${memberId} got ${got}; generation ${generationId} has assignment ${source}`;
    this.world.report('G1 one assignment per generation', message);
  }

  /** An OffsetCommit is about to be sent. The caller calls the returned function if the commit succeeds. */
  commits({ memberId, generationId }: Membership): () => void {
    const latest = this.#latest;
    return () => {
      if (generationId >= latest) return;
      const message = `${this.group}: ${memberId} committed in generation ${generationId} after ${latest} had begun`;
      this.world.report('G2 former members commit nothing', message);
    };
  }
}
