import type { World } from '../world';

/** Checks C2: the producer id blocks that brokers are allocated never overlap (KIP-730). */
export class ProducerIdBlocks {
  /** The broker of each block, by the block's first producer id. */
  readonly #given = new Map<number, number>();

  constructor(private readonly world: World) {}

  /** Number of blocks allocated so far. */
  get size(): number {
    return this.#given.size;
  }

  /** Checks a block of `count` ids, starting at `first`, that was allocated to a broker. */
  given(brokerId: number, first: number, count: number): void {
    for (const [start, owner] of this.#given) {
      if (start >= first + count || first >= start + count) continue;
      const text = `broker ${brokerId} got the producer id block at ${first}, which overlaps broker ${owner}'s at ${start}`;
      this.world.report('C2 producer ids are unique', text);
    }
    this.#given.set(first, brokerId);
  }
}
