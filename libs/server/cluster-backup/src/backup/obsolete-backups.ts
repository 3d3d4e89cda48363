import { newestFirst, type BackupListing, type BackupPart, type BackupVersion } from '../format/backup-keys';

/** The number of uploads that are retained of each part. A restore falls back to the older ones. */
const RETAINED_UPLOADS = 3;

/** What a broker knows about its cluster's backup. */
interface OwnBackup {
  readonly generation: number;
  /** The parts that the cluster has now. */
  readonly parts: readonly BackupPart[];
  /** The uploads that this broker has just read back. */
  readonly verified: readonly BackupVersion[];
  /** Whether the uploads of earlier generations must stay, because retention is paused. */
  readonly retainsEarlier: boolean;
}

/**
 * Returns the uploads that a verified one replaces. A part that only the cluster's source had, such as a partition of a
 * larger `__consumer_offsets`, stays until the cluster has uploaded every part of its own. A pinned upload is never
 * obsolete.
 */
export function obsoleteBackups(listing: BackupListing, own: OwnBackup): readonly BackupVersion[] {
  const { generation, parts, verified, retainsEarlier } = own;
  const isOwn = (part: BackupPart): boolean => listing.get(part)?.[0]?.generation === generation;
  const isComplete = parts.every(isOwn) && verified.some(({ part }) => part === 'metadata');
  return [...listing].flatMap(([part, versions]) => {
    const deletable = versions.filter(
      (version) =>
        !version.isPinned && (retainsEarlier ? version.generation === generation : version.generation <= generation),
    );
    if (isComplete && !isOwn(part)) return deletable;
    const intact = verified.find((version) => version.part === part);
    return deletable
      .slice(RETAINED_UPLOADS)
      .filter((version) => intact !== undefined && newestFirst(intact, version) < 0);
  });
}
