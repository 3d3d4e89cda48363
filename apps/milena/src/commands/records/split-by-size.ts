/** Splits items into consecutive groups of at most `bytesMax` bytes. A larger item is a group of its own. */
export function* splitBySize<T>(items: readonly T[], bytesMax: number, bytesOf: (item: T) => number): Generator<T[]> {
  let group: T[] = [];
  let groupBytes = 0;
  for (const item of items) {
    const bytes = bytesOf(item);
    if (group.length > 0 && groupBytes + bytes > bytesMax) {
      yield group;
      group = [];
      groupBytes = 0;
    }
    group.push(item);
    groupBytes += bytes;
  }
  if (group.length > 0) yield group;
}
