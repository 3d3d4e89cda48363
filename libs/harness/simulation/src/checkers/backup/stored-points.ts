import { ByteReader, crc32c } from '@milena/bytes';
import { backupSegmentKey, POINTS_PREFIX, RecoveryPoint } from '@milena/cluster-backup';
import { batchesOf, decodeRecords, readTransactionMarker, type BatchView } from '@milena/record-batch';
import { parsePointName, type CompactedBackup, type PartitionBackup } from '@milena/recovery-points';
import { BrokenRemoteLog, type StoredObjects } from '../tiering/stored-objects';
import type { RestoredRecord } from './check-point-contents';

/** The magic number, the format version and the flag for encryption. */
const HEADER_BYTES = 7;
/** Captures the sequence number of the point for which a backup segment was uploaded. */
const SEGMENT_KEY = /^compacted\/[^/]+\/\d+\/\d+-(\d+)/;

/** A recovery point in the store. */
export interface StoredPoint {
  readonly key: string;
  readonly sequence: number;
  readonly timeMs: number;
  readonly content: RecoveryPoint;
  readonly backups: readonly PartitionBackup[];
}

/** Reads recovery points and their records directly from the store. It shares no code with a restore but the decoders. */
export class StoredPoints {
  /** By the bytes of the object. */
  readonly #points = new WeakMap<Buffer, StoredPoint>();

  constructor(private readonly objects: StoredObjects) {}

  /** Returns the intact points, the oldest first. */
  list(): readonly StoredPoint[] {
    return this.objects.keys().flatMap((key) => (key.startsWith(POINTS_PREFIX) ? (this.#read(key) ?? []) : []));
  }

  /** Returns the keys of the backup segments that no point has, of those that were uploaded up to point `sequence`. */
  unreferencedSegments(sequence: number): readonly string[] {
    const keysOf = (backup: PartitionBackup): readonly string[] =>
      backup.kind === 'compacted' ? backup.segments.map(({ name }) => backupSegmentKey(backup, name)) : [];
    const referenced = new Set(this.list().flatMap(({ backups }) => backups.flatMap(keysOf)));
    const isEarlier = (key: string): boolean => Number(SEGMENT_KEY.exec(key)?.[1] ?? Infinity) <= sequence;
    return this.objects.keys().filter((key) => isEarlier(key) && !referenced.has(key));
  }

  /** Throws BrokenRemoteLog unless all objects of a backup exist and are intact. */
  verify(backup: PartitionBackup): void {
    this.#batches(backup);
  }

  /** Returns the records of a tiered partition, or the committed ones of a compacted partition. Throws BrokenRemoteLog. */
  records(backup: PartitionBackup): readonly RestoredRecord[] {
    const { startOffset, endOffset } = backup.kind === 'tiered' ? backup.state : backup;
    const all = this.#batches(backup);
    const batches = backup.kind === 'tiered' ? all : committedBatches(all);
    return batches
      .flatMap(({ header, bytes }) => (header.isControl ? [] : decodeRecords(bytes)))
      .filter(({ offset }) => offset >= startOffset && offset < endOffset)
      .map(({ offset, key, value }) => ({ offset, key: `${key}`, value: value === null ? null : `${value}` }));
  }

  #batches(backup: PartitionBackup): readonly BatchView[] {
    if (backup.kind === 'compacted') return this.#runs(backup).flatMap((run) => [...batchesOf(run)]);
    if (backup.state.startOffset === backup.state.endOffset) return [];
    return this.objects.readLog(backup, backup.state).segments.flatMap(({ records }) => [...batchesOf(records)]);
  }

  #runs(backup: CompactedBackup): readonly Buffer[] {
    return backup.segments.flatMap(({ name }) => {
      const key = backupSegmentKey(backup, name);
      const bytes = this.objects.content(key);
      const entries = bytes && entriesOf(bytes);
      if (entries === undefined) throw new BrokenRemoteLog(`The object ${key} is ${bytes ? 'corrupt' : 'missing'}.`);
      return entries;
    });
  }

  #read(key: string): StoredPoint | undefined {
    const bytes = this.objects.content(key);
    const id = parsePointName(key.slice(POINTS_PREFIX.length));
    if (bytes === undefined || id === undefined) return undefined;
    const known = this.#points.get(bytes);
    const entries = known ? undefined : entriesOf(bytes);
    if (entries === undefined) return known;
    const content = new RecoveryPoint(key.slice(POINTS_PREFIX.length), false);
    for (const entry of entries) content.add(entry);
    const backups = [...content.allPartitions()];
    const point = { ...id, key, content, backups };
    this.#points.set(bytes, point);
    return point;
  }
}

/** Returns the entries of an unencrypted backup object, which is small enough for one block; undefined if it is corrupt. */
function entriesOf(object: Buffer): readonly Buffer[] | undefined {
  const reader = new ByteReader(object, HEADER_BYTES);
  const isComplete = reader.uint32() === reader.remaining - 4;
  const crc = reader.uint32();
  const bytes = reader.bytes(reader.remaining);
  if (!isComplete || crc32c(bytes) !== crc || object.toString('latin1', 0, HEADER_BYTES) !== 'MLNB\0\x01\0')
    return undefined;
  const block = new ByteReader(bytes, 1);
  const entries: Buffer[] = [];
  while (block.remaining > 0) entries.push(block.bytes(block.unsignedVarint()));
  return entries;
}

/** Drops the batches of aborted transactions, and of open ones, which a restore aborts. */
function committedBatches(batches: readonly BatchView[]): readonly BatchView[] {
  const committing = new Set<number>();
  const committed: BatchView[] = [];
  for (const batch of batches.toReversed()) {
    const { isControl, isTransactional, producerId, recordCount } = batch.header;
    // Compaction leaves an empty batch of a marker whose transaction has no more records.
    if (isControl && recordCount > 0 && readTransactionMarker(batch.bytes)?.outcome === 'commit')
      committing.add(producerId);
    else if (isControl) committing.delete(producerId);
    else if (!isTransactional || committing.has(producerId)) committed.push(batch);
  }
  return committed.reverse();
}
