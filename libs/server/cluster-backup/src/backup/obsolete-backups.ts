import type { BackupListing, BackupPart, BackupVersion } from '../format/backup-keys';

/** The number of uploads that are retained of each part. A restore falls back to the older ones. */
const RETAINED_UPLOADS = 3;

/**
 * Returns the uploads that a cluster no longer needs. `parts` are those that it has now. A part that only its source had,
 * such as a partition of a larger `__consumer_offsets`, stays until the cluster has uploaded every part of its own.
 * A pinned upload is never obsolete.
 */
export function obsoleteBackups(
  listing: BackupListing,
  { generation, parts }: { readonly generation: number; readonly parts: readonly BackupPart[] },
): readonly BackupVersion[] {
  const isOwn = (part: BackupPart): boolean => listing.get(part)?.[0]?.generation === generation;
  const isComplete = parts.every(isOwn);
  return [...listing].flatMap(([part, versions]) => {
    const notNewer = versions.filter((version) => version.generation <= generation && !version.isPinned);
    return isComplete && !isOwn(part) ? notNewer : notNewer.slice(RETAINED_UPLOADS);
  });
}
