import type { Entry } from '../history.ts';

/** A failed check. `at` places it on the timeline. */
export interface Finding {
  message: string;
  at?: number;
}

const EXAMPLES = 3;

/**
 * One finding for all entries that have the same problem, or none if there are no such entries.
 * @param problem Completes "5 ...", such as "acknowledged records are lost".
 */
export function findingOf<Item extends Pick<Entry, 'at'>>(
  problem: string,
  entries: readonly Item[],
  describe: (entry: Item) => string,
): Finding[] {
  if (entries.length === 0) return [];
  const examples = entries.slice(0, EXAMPLES).map(describe).join('; ');
  return [{ message: `${entries.length} ${problem}: ${examples}`, at: entries[0]!.at }];
}
