/** @typedef {{ message: string, at?: number }} Finding A failed check. `at` places it on the timeline. */

const EXAMPLES = 3;

/**
 * One finding for all entries that have the same problem, or none if there are no such entries.
 * @param {string} problem Completes "5 ...", such as "acknowledged records are lost".
 * @param {import('../history.ts').Entry[]} entries
 * @param {(entry: import('../history.ts').Entry) => string} describe
 * @returns {Finding[]}
 */
export function findingOf(problem, entries, describe) {
  if (entries.length === 0) return [];
  const examples = entries.slice(0, EXAMPLES).map(describe).join('; ');
  return [{ message: `${entries.length} ${problem}: ${examples}`, at: entries[0].at }];
}
