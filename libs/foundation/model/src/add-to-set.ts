/** Adds values to the set of a key in place. Copying the set instead is quadratic when a request repeats the key. */
export function addToSet<Key, Value>(sets: Map<Key, Set<Value>>, key: Key, values: Iterable<Value>): void {
  const set = sets.get(key) ?? new Set<Value>();
  for (const value of values) set.add(value);
  sets.set(key, set);
}
