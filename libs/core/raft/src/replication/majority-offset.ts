import { invariant, type Offset } from '@milena/model';

/**
 * Returns the largest offset that a majority of voters has flushed, or undefined if no majority is known (Raft figure
 * 2, rule 4 for leaders). `logEnds` has one entry per voter, undefined if it has not fetched in this epoch.
 */
export function majorityOffset(logEnds: readonly (Offset | undefined)[]): Offset | undefined {
  invariant(logEnds.length > 0, 'the voter set must not be empty');
  const descending = logEnds.toSorted((left, right) => (right ?? -1) - (left ?? -1));
  return descending[Math.floor(logEnds.length / 2)];
}
