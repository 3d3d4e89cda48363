import { OFFSETS_TOPIC } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { isObjectLost } from '@milena/remote-log';
import {
  backupKey,
  highestGeneration,
  listBackups,
  newestFirst,
  type BackupListing,
  type BackupVersion,
} from '../format/backup-keys';
import { readBackupObject } from '../format/backup-object';
import { MetadataBackup } from '../format/metadata-entries';
import { decodeOffsetEntry } from '../format/offset-entries';
import { decodeSchemaEntry } from '../format/schema-entries';
import { storeFailure } from '../store-failure';
import type { RestorePass } from './restore-pass';

/** The newest intact upload of each part of a backup. */
export interface LoadedBackup {
  readonly metadata: MetadataBackup;
  /** When the metadata was uploaded. */
  readonly timeMs: number;
  /** The highest generation of any upload in the store. */
  readonly generation: number;
  /** Entries of `offsetEntries`, by topic id. They stay encoded, which takes a fifth of the memory. */
  readonly offsets: ReadonlyMap<Uuid, readonly Buffer[]>;
  /** The times of the uploads that `offsets` has entries from, the oldest first. */
  readonly offsetsTimesMs: readonly number[];
  /** Undefined if the source had no schemas topic. */
  readonly schemas: { readonly key: string; readonly timeMs: number; readonly recordCount: number } | undefined;
}

/** Reads the source's backup. A newer upload that is corrupt is reported as data loss. */
export async function loadBackup(pass: RestorePass): Promise<Result<LoadedBackup>> {
  const { source, cipher, report } = pass;
  report.progress('Reading the backup');
  const listed = await listBackups(source, pass.signal);
  if (!listed.ok) return storeFailure(listed.error);
  const listing = listed.value;
  if (!listing.has('metadata'))
    return failure('RESOURCE_NOT_FOUND', `${source.url} has no backup. Check remote.log.restore.url.`);
  const newest = await readNewest(pass, listing.get('metadata'), () => new MetadataBackup(cipher !== undefined));
  if (!newest.ok) return newest;
  if (newest.value === undefined)
    return failure(
      'CORRUPT_MESSAGE',
      `${source.url} has no backup of the metadata that this cluster can read. Check that remote.log.backup.encryption.key is the source's key.`,
    );
  const { content: metadata, version } = newest.value;
  const offsets = await loadOffsets(pass, listing);
  if (!offsets.ok) return offsets;
  const schemas = await readNewest(pass, listing.get('schemas'), () => new SchemasUpload());
  if (!schemas.ok) return schemas;
  report.warnAbout(missingParts(pass, listing, metadata), 'The source had not uploaded these parts of its backup');
  const superseded = [...listing.values()].flatMap((versions) => versions.slice(1).filter(({ isPinned }) => isPinned));
  report.warnAbout(
    superseded.map(backupKey),
    'The source has lost offsets or schemas, and may have issued schema ids again. The restore uses the newest uploads, not these pinned ones from before the loss',
  );
  return success({
    metadata,
    timeMs: version.timeMs,
    generation: highestGeneration(listing),
    ...offsets.value,
    schemas: schemas.value && {
      key: backupKey(schemas.value.version),
      timeMs: schemas.value.version.timeMs,
      recordCount: schemas.value.content.recordCount,
    },
  });
}

/** Reads the first of `versions` that is intact into a new `create()`. Returns undefined if none is. */
async function readNewest<Content extends { add(entry: Buffer): void }>(
  pass: RestorePass,
  versions: readonly BackupVersion[] = [],
  create: () => Content,
): Promise<Result<{ readonly content: Content; readonly version: BackupVersion } | undefined>> {
  for (const version of versions) {
    const content = create();
    const object = { store: pass.source, key: backupKey(version) };
    const read = await readBackupObject(pass, object, (entry) => content.add(entry));
    if (read.ok) return success({ content, version });
    if (read.error.kind === 'rejected') return failure('INVALID_CONFIG', read.error.message);
    if (!isObjectLost(read.error)) return storeFailure(read.error);
    pass.report.warn(`${read.error.message} An older upload is used if there is one.`, { dataLoss: true });
  }
  return success(undefined);
}

/** Validates and counts the entries of one upload of schemas. The leader of the schemas topic reads them itself. */
class SchemasUpload {
  recordCount = 0;

  add(entry: Buffer): void {
    decodeSchemaEntry(entry);
    this.recordCount += 1;
  }
}

/** The entries of one upload of offsets. */
class OffsetsUpload {
  readonly entries: { readonly groupId: string; readonly topicId: Uuid; readonly bytes: Buffer }[] = [];

  add(bytes: Buffer): void {
    const { groupId, topicId } = decodeOffsetEntry(bytes);
    this.entries.push({ groupId, topicId, bytes });
  }
}

async function loadOffsets(
  pass: RestorePass,
  listing: BackupListing,
): Promise<Result<Pick<LoadedBackup, 'offsets' | 'offsetsTimesMs'>>> {
  const parts = [...listing].flatMap(([part, versions]) =>
    part.startsWith('offsets/') && versions[0] !== undefined ? [{ newest: versions[0], versions }] : [],
  );
  // Soon after a restore, a group can be in the source's upload of one partition and in the successor's of another.
  parts.sort((left, right) => newestFirst(left.newest, right.newest));
  const partOfGroup = new Map<string, number>();
  const byTopic = new Map<Uuid, Buffer[]>();
  const shareGroups: string[] = [];
  const timesMs = new Set<number>();
  for (const [index, { versions }] of parts.entries()) {
    const upload = await readNewest(pass, versions, () => new OffsetsUpload());
    if (!upload.ok) return upload;
    if (upload.value === undefined) continue;
    for (const { groupId, topicId, bytes } of upload.value.content.entries) {
      if ((partOfGroup.get(groupId) ?? index) !== index) continue;
      partOfGroup.set(groupId, index);
      if (topicId === '') shareGroups.push(groupId);
      else timesMs.add(upload.value.version.timeMs);
      const ofTopic = byTopic.get(topicId) ?? [];
      ofTopic.push(bytes);
      byTopic.set(topicId, ofTopic);
    }
  }
  const advice = 'Share groups are not restored. Set the start offsets of these before their consumers start';
  pass.report.warnAbout(shareGroups, advice);
  return success({ offsets: byTopic, offsetsTimesMs: [...timesMs].sort((left, right) => left - right) });
}

function missingParts({ config }: RestorePass, listing: BackupListing, metadata: MetadataBackup): readonly string[] {
  return [...metadata.topics.values()].flatMap(({ name, partitionCount }) => {
    if (name === config.server.string('schema.registry.topic')) return listing.has('schemas') ? [] : ['schemas'];
    if (name !== OFFSETS_TOPIC) return [];
    const parts = Array.from({ length: partitionCount }, (_, index) => `offsets/${index}` as const);
    return parts.filter((part) => !listing.has(part));
  });
}
