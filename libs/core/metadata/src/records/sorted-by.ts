/** The items in ascending order of a key that is unique among them. */
export function sortedBy<Item>(items: Iterable<Item>, key: (item: Item) => string | number): Item[] {
  return [...items].sort((left, right) => (key(left) < key(right) ? -1 : 1));
}
