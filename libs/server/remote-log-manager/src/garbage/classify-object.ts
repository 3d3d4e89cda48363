import type { LinkedSegment, ParsedKey } from '@milena/remote-log';

/** What a leader knows when it begins to list the objects of its partition. */
export interface SweepBasis {
  readonly leaderEpoch: number;
  /** The version of the committed state. */
  readonly version: number;
  /** The cluster's `RemoteStorageState.ownerTag`. */
  readonly ownerTag: string;
}

/**
 * Classifies an object that the committed manifest does not refer to (decisions 86 and 91).
 * - `other-owner`: another cluster wrote it, or this one before a take-over. Its name says nothing about its content.
 * - `newer-leader`: it was written by a leader that this broker does not know yet.
 * - `undecided`: this leader wrote it for a commit that may still be accepted.
 * - `abandoned`: no commit can add it, because the controller would reject its version or its leader epoch.
 */
export function classifyObject(
  { version, leaderEpoch, ownerTag }: Pick<ParsedKey, keyof SweepBasis>,
  basis: SweepBasis,
): 'other-owner' | 'newer-leader' | 'undecided' | 'abandoned' {
  if (ownerTag !== basis.ownerTag) return 'other-owner';
  if (leaderEpoch > basis.leaderEpoch) return 'newer-leader';
  return version > basis.version && leaderEpoch === basis.leaderEpoch ? 'undecided' : 'abandoned';
}

/** What the leader's log, with its remote part, has. */
export interface HeldRecords {
  readonly logStartOffset: number;
  /** Whether every record from the log start offset on is in a listed object of the manifest, or on the leader's disk. */
  readonly isComplete: boolean;
  /** Whether the log has a batch of this leader epoch that ends at this offset, and so all records before it too. */
  has(end: Pick<LinkedSegment, 'endOffset' | 'lastEpoch'>): boolean;
}

/** Whether an abandoned segment is proved to be redundant: its records were deleted from the log, or the log has them. */
export function isRedundant(segment: Pick<LinkedSegment, 'endOffset' | 'lastEpoch'>, log: HeldRecords): boolean {
  return segment.endOffset <= log.logStartOffset || (log.isComplete && log.has(segment));
}
