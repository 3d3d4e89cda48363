/** A seeded pseudo-random number generator (mulberry32). */
export function seededRandom(seed: number) {
  let state = seed >>> 0;
  const next = () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
  const below = (limit: number) => Math.floor(next() * limit);
  return {
    /** A number in [0, 1). */
    next,
    below,
    pick: <Item>(items: readonly Item[]) => items[below(items.length)]!,
    chance: (share: number) => next() < share,
    bytes: (count: number) => Buffer.from(Uint8Array.from({ length: count }, () => below(256))),
  };
}

export type SeededRandom = ReturnType<typeof seededRandom>;
