/** Tests a candidate list. Resolves to it, or to a subset, if the failure still occurs; otherwise to undefined. */
export type Attempt<T> = (items: readonly T[]) => Promise<readonly T[] | undefined>;

/**
 * Minimizes a list by removing ever smaller chunks, from the end to the start, until no single item can be removed
 * (delta debugging, Zeller and Hildebrandt 2002, complements only). Stops early when `isOver` returns true. If the
 * failure depends only on the presence of certain items, exactly those remain.
 */
export async function minimizeList<T>(
  items: readonly T[],
  attempt: Attempt<T>,
  isOver: () => boolean,
): Promise<readonly T[]> {
  let left = items;
  let size = items.length;
  while (size > 0 && !isOver()) {
    const before = left.length;
    left = await leaveOutPieces(left, size, attempt, isOver);
    // Repeat the single-item pass: removing one item may have made another unnecessary.
    size = size > 1 ? Math.max(1, Math.min(size >> 1, left.length >> 1)) : left.length < before ? 1 : 0;
  }
  return left;
}

async function leaveOutPieces<T>(
  items: readonly T[],
  size: number,
  attempt: Attempt<T>,
  isOver: () => boolean,
): Promise<readonly T[]> {
  let left = items;
  for (let end = left.length; end > 0 && !isOver(); end = Math.min(end - size, left.length)) {
    left = (await attempt([...left.slice(0, Math.max(0, end - size)), ...left.slice(end)])) ?? left;
  }
  return left;
}
