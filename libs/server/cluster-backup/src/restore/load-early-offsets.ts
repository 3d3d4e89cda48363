import { success, type Result, type Uuid } from '@milena/model';
import { backupKey, newestFirst, type BackupListing, type BackupVersion } from '../format/backup-keys';
import { decodeOffsetEntry } from '../format/offset-entries';
import type { RecoveryPoint } from '../format/recovery-point';
import { readNewest } from './read-newest';
import type { RestorePass } from './restore-pass';

/** The entries of one upload of offsets. */
class OffsetsUpload {
  readonly entries: { readonly groupId: string; readonly topicId: Uuid; readonly bytes: Buffer }[] = [];

  add(bytes: Buffer): void {
    const { groupId, topicId } = decodeOffsetEntry(bytes);
    this.entries.push({ groupId, topicId, bytes });
  }
}

/**
 * Reads the group offsets of a backup from before recovery points; undefined if the backup has none. Only such uploads
 * lack an origin. A later upload belongs to a point, and must not be restored unless that point was completed.
 */
export async function loadEarlyOffsets(
  pass: RestorePass,
  listing: BackupListing,
): Promise<Result<RecoveryPoint['offsets'] | undefined>> {
  const parts: { readonly newest: BackupVersion; readonly keys: readonly string[] }[] = [];
  for (const [part, versions] of listing) {
    const early = part.startsWith('offsets/') ? versions.filter(({ origin }) => origin === undefined) : [];
    if (early[0] !== undefined) parts.push({ newest: early[0], keys: early.map(backupKey) });
  }
  if (parts.length === 0) return success(undefined);
  // Soon after a restore, a group can be in the source's upload of one partition and in the successor's of another.
  parts.sort((left, right) => newestFirst(left.newest, right.newest));
  const partOfGroup = new Map<string, number>();
  const byTopic = new Map<Uuid, Buffer[]>();
  for (const [index, { keys }] of parts.entries()) {
    const upload = await readNewest(pass, keys, () => new OffsetsUpload());
    if (!upload.ok) return upload;
    for (const { groupId, topicId, bytes } of upload.value?.content.entries ?? []) {
      if ((partOfGroup.get(groupId) ?? index) !== index) continue;
      partOfGroup.set(groupId, index);
      const ofTopic = byTopic.get(topicId) ?? [];
      ofTopic.push(bytes);
      byTopic.set(topicId, ofTopic);
    }
  }
  return success(byTopic);
}
