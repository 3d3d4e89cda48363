import { OFFSETS_TOPIC } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { parsePointName } from '@milena/recovery-points';
import { backupKey, highestGeneration, listBackups, parseBackupKey, type BackupListing } from '../format/backup-keys';
import { MetadataBackup } from '../format/metadata-entries';
import { listPoints, POINTS_PREFIX, pointTimeMs, pointTimeText } from '../format/point-keys';
import { RecoveryPoint } from '../format/recovery-point';
import { decodeSchemaEntry } from '../format/schema-entries';
import { storeFailure } from '../store-failure';
import { loadEarlyOffsets } from './load-early-offsets';
import { readNewest } from './read-newest';
import type { RestorePass } from './restore-pass';

/** What a restore takes topics from. */
export interface TopicsBackup {
  readonly metadata: MetadataBackup;
  /** When the metadata was uploaded. */
  readonly timeMs: number;
  /** Undefined if the backup has no recovery point. */
  readonly point: RecoveryPoint | undefined;
}

/** A recovery point, with the newest intact uploads of the metadata and the schemas. */
export interface LoadedBackup extends TopicsBackup {
  /** The highest generation of any upload in the store. */
  readonly generation: number;
  /** The group offsets of the point, or of a backup from before recovery points. */
  readonly offsets: RecoveryPoint['offsets'] | undefined;
  /** Undefined if the source had no schemas topic. */
  readonly schemas: { readonly key: string; readonly timeMs: number; readonly recordCount: number } | undefined;
}

/**
 * Reads the source's backup. A newer upload that is corrupt is reported as data loss. `resumedPoint` is the point with
 * which an earlier attempt has begun: topics of an older point would lack records for the offsets of a newer one.
 */
export async function loadBackup(pass: RestorePass, resumedPoint?: string): Promise<Result<LoadedBackup>> {
  const { source, report, signal } = pass;
  report.progress('Reading the backup');
  const names = await listPoints(source, signal);
  if (!names.ok) return storeFailure(names.error);
  const listed = await listBackups(source, signal);
  if (!listed.ok) return storeFailure(listed.error);
  const listing = listed.value;
  if (!listing.has('metadata') && names.value.length === 0)
    return failure('RESOURCE_NOT_FOUND', `${source.url} has no backup. Check remote.log.restore.url.`);
  const point = await loadPoint(pass, names.value, resumedPoint);
  const topics = point.ok ? await loadMetadata(pass, listing, point.value) : point;
  if (!topics.ok) return topics;
  const schemas = await readNewest(pass, keysOf(listing, 'schemas'), () => new SchemasUpload());
  if (!schemas.ok) return schemas;
  const offsets =
    topics.value.point === undefined ? await loadEarlyOffsets(pass, listing) : success(topics.value.point.offsets);
  if (!offsets.ok) return offsets;
  const generation = Math.max(highestGeneration(listing), parsePointName(names.value.at(-1) ?? '')?.generation ?? 0);
  warnOfMissingParts(pass, listing, { ...topics.value, generation, offsets: offsets.value });
  const { key, content } = schemas.value ?? {};
  return success({
    ...topics.value,
    generation,
    offsets: offsets.value,
    schemas:
      key === undefined
        ? undefined
        : { key, timeMs: parseBackupKey(key)?.timeMs ?? 0, recordCount: content?.recordCount ?? 0 },
  });
}

/** Reads the newest intact point of `names` that the request allows. Fails if it selects one that does not exist. */
export async function loadPoint(
  pass: RestorePass,
  names: readonly string[],
  resumedPoint?: string,
): Promise<Result<RecoveryPoint | undefined>> {
  const { request, cipher } = pass;
  const allowed = names.filter((name) => request.asOfMs === 0 || pointTimeMs(name) <= request.asOfMs);
  const candidates = resumedPoint === undefined ? allowed : allowed.filter((name) => name === resumedPoint);
  const keys = candidates.map((name) => POINTS_PREFIX + name).reverse();
  const read = await readNewest(
    pass,
    keys,
    (key) => new RecoveryPoint(key.slice(POINTS_PREFIX.length), cipher !== undefined),
  );
  if (!read.ok) return read;
  if (read.value !== undefined || (request.asOfMs === 0 && !resumedPoint)) return success(read.value?.content);
  if (resumedPoint !== undefined) {
    const begun =
      resumedPoint === '' ? 'without a recovery point' : `with the recovery point of ${pointTimeText(resumedPoint)}`;
    return failure(
      'POLICY_VIOLATION',
      `The restore has begun ${begun}, and can continue with no other. Format the cluster again.`,
    );
  }
  const oldest = names.length === 0 ? 'It has none at all.' : `The oldest is that of ${pointTimeText(names[0])}.`;
  return failure('RESOURCE_NOT_FOUND', `The backup has no readable recovery point up to the given time. ${oldest}`);
}

/** Unless the point is wanted exactly, later changes count: a user that was removed since must not come back. */
async function loadMetadata(
  pass: RestorePass,
  listing: BackupListing,
  point: RecoveryPoint | undefined,
): Promise<Result<TopicsBackup>> {
  const { source, cipher, request } = pass;
  const { generation = -1, timeMs = 0 } = parsePointName(point?.name ?? '') ?? {};
  const later = (listing.get('metadata') ?? []).filter(
    (version) =>
      request.asOfMs === 0 &&
      (version.generation - generation || version.offset - (point?.header.metadataOffset ?? 0)) > 0,
  );
  const newest = await readNewest(pass, later.map(backupKey), () => new MetadataBackup(cipher !== undefined));
  if (!newest.ok) return newest;
  if (newest.value !== undefined)
    return success({ metadata: newest.value.content, timeMs: parseBackupKey(newest.value.key)?.timeMs ?? 0, point });
  if (point !== undefined) return success({ metadata: point.metadata, timeMs, point });
  return failure(
    'CORRUPT_MESSAGE',
    `${source.url} has no backup of the metadata that this cluster can read. Check that remote.log.backup.encryption.key is the source's key.`,
  );
}

/** Returns the keys of the uploads of a part, the newest first. */
export function keysOf(listing: BackupListing, part: 'metadata' | 'schemas'): readonly string[] {
  return listing.get(part)?.map(backupKey) ?? [];
}

/** Validates and counts the entries of one upload of schemas. The leader of the schemas topic reads them itself. */
class SchemasUpload {
  recordCount = 0;

  add(entry: Buffer): void {
    decodeSchemaEntry(entry);
    this.recordCount += 1;
  }
}

function warnOfMissingParts(
  { report, config, request }: RestorePass,
  listing: BackupListing,
  { metadata, point, generation, offsets }: Omit<LoadedBackup, 'schemas'>,
): void {
  const lost = (message: string): void => report.warn(message, { dataLoss: true });
  const has = (name: string): boolean => [...metadata.topics.values()].some((topic) => topic.name === name);
  if (point === undefined && offsets !== undefined) {
    report.warn(
      'The backup is from before recovery points. It has no records of compacted topics, and the offset of a group may be ahead of the results that are restored.',
    );
    const missing = [...metadata.topics.values()]
      .filter(({ name }) => name === OFFSETS_TOPIC)
      .flatMap(({ partitionCount }) =>
        Array.from({ length: partitionCount }, (_, index) => `offsets/${index}` as const),
      )
      .filter((part) => !listing.has(part));
    report.warnAbout(missing, 'The source had not uploaded these parts of its backup');
  } else if (point === undefined) {
    const message = 'The backup has no recovery point, so it has no group offsets and no records of compacted topics.';
    report.warn(message, { dataLoss: has(OFFSETS_TOPIC) });
  } else if (request.asOfMs === 0 && parsePointName(point.name)?.generation !== generation)
    lost(
      'The source has made no recovery point since its own restore or take-over. The point from before that is used.',
    );
  if (!listing.has('metadata'))
    lost('The uploads of the metadata are missing, so changes after the recovery point are lost.');
  const [schemasKey = ''] = keysOf(listing, 'schemas');
  if (schemasKey < (point?.header.schemasKey ?? ''))
    lost(`The upload of the schemas ${point?.header.schemasKey} is missing.`);
  else if (schemasKey === '' && has(config.server.string('schema.registry.topic')))
    report.warn('The source had not uploaded its schemas.');
  const superseded = (listing.get('schemas') ?? []).slice(1).filter(({ isPinned }) => isPinned);
  report.warnAbout(
    superseded.map(backupKey),
    'The source has lost schemas, and may have issued their ids again. The restore uses the newest upload, not these pinned ones from before the loss',
  );
}
