/** Returns the number of indexes below `count` for which `holds` is true, by binary search. They must come before all others. */
export function countWhile(count: number, holds: (index: number) => boolean): number {
  let low = 0;
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Like `countWhile`, for the items of an array. */
export function countLeading<T>(items: readonly T[], matches: (item: T) => boolean): number {
  return countWhile(items.length, (index) => matches(items[index] as T));
}
