import type { ParsedKey } from '@milena/remote-log';

/** What a leader knows when it begins to list the objects of its partition. */
export interface SweepBasis {
  readonly leaderEpoch: number;
  /** The version of the committed state. */
  readonly version: number;
}

/**
 * Classifies an object that the committed manifest does not refer to (decision 86).
 * - `garbage`: no commit can ever refer to it, because the controller would reject its version or its leader epoch.
 * - `undecided`: this leader wrote it for a commit that may still be accepted.
 * - `newer-leader`: it was written by a leader that this broker does not know yet.
 * - `lost-commit`: an earlier leader wrote it on top of a version that the metadata does not have. The metadata log has
 *   lost commits, as `milena quorum recover` can make it, and objects that look like garbage may hold the only copies.
 */
export function classifyObject(
  { version, leaderEpoch }: Pick<ParsedKey, 'version' | 'leaderEpoch'>,
  basis: SweepBasis,
): 'garbage' | 'undecided' | 'newer-leader' | 'lost-commit' {
  if (leaderEpoch > basis.leaderEpoch) return 'newer-leader';
  if (version <= basis.version) return 'garbage';
  if (leaderEpoch === basis.leaderEpoch) return 'undecided';
  return version === basis.version + 1 ? 'garbage' : 'lost-commit';
}
