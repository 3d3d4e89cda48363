/** Splits items into consecutive batches whose weights add up to at most `limit`. A heavier item is a batch of its own. */
export function inBatches<Item>(
  items: Iterable<Item>,
  limit: number,
  weightOf: (item: Item) => number,
): readonly (readonly Item[])[] {
  const batches: Item[][] = [];
  let weight = Infinity;
  for (const item of items) {
    weight += weightOf(item);
    if (weight > limit) {
      batches.push([]);
      weight = weightOf(item);
    }
    batches.at(-1)?.push(item);
  }
  return batches;
}
