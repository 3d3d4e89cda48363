import { ByteReader, ByteWriter, UnsupportedFormat } from '@milena/bytes';
import type { Uuid } from '@milena/model';
import type { ObjectStore } from '@milena/platform';
import type { PartitionBackup } from '@milena/recovery-points';
import { readText, writeText, type RemoteResult } from '@milena/remote-log';
import type { BackupContext } from '../backup-context';
import { readBackupObject } from './backup-object';
import { MetadataBackup } from './metadata-entries';
import { decodeOffsetEntry } from './offset-entries';
import { decodePartitionBackup, encodePartitionBackup } from './partition-entries';
import { POINTS_PREFIX } from './point-keys';

/** The first byte of each entry of a point. */
const KIND = { header: 0, metadata: 1, offsets: 2, partition: 3 } as const;

/** How a point relates to the parts of the backup, which are uploaded between the points too. */
interface PointHeader {
  /** The offset in the metadata log of the point's metadata. */
  readonly metadataOffset: number;
  /** The key of the upload that has every schema of that time; empty if there was none. */
  readonly schemasKey: string;
}

/** What a point is written from: entries of `metadataEntries` and of `offsetEntries`, and the protected partitions. */
interface PointContent extends PointHeader {
  readonly metadata: Iterable<Uint8Array>;
  readonly offsets: Iterable<Uint8Array>;
  readonly partitions: Iterable<PartitionBackup>;
}

/** Encodes the entries of the object of a recovery point. */
export function* pointEntries(point: PointContent): Iterable<Uint8Array> {
  const entry = (kind: number, bytes: Uint8Array): Buffer => Buffer.concat([Uint8Array.of(kind), bytes]);
  const header = new ByteWriter();
  header.varlong(point.metadataOffset);
  writeText(header, point.schemasKey);
  yield entry(KIND.header, header.finish());
  for (const bytes of point.metadata) yield entry(KIND.metadata, bytes);
  for (const bytes of point.offsets) yield entry(KIND.offsets, bytes);
  for (const backup of point.partitions) yield entry(KIND.partition, encodePartitionBackup(backup));
}

/** The untrusted content of a recovery point (decision 99). */
export class RecoveryPoint {
  header: PointHeader = { metadataOffset: 0, schemasKey: '' };
  readonly metadata: MetadataBackup;
  /** Entries of `offsetEntries` by topic id, which is empty for share groups. Encoded, they take a fifth of the memory. */
  readonly offsets = new Map<Uuid, Buffer[]>();
  /** The partitions of the protected topics, by topic id and index. */
  readonly partitions = new Map<Uuid, Map<number, PartitionBackup>>();

  constructor(
    readonly name: string,
    isEncrypted: boolean,
  ) {
    this.metadata = new MetadataBackup(isEncrypted);
  }

  /** Adds an entry of `pointEntries`. Throws MalformedInput or UnsupportedMetadataRecord. */
  add(entry: Buffer): void {
    const bytes = entry.subarray(1);
    switch (entry[0]) {
      case KIND.header: {
        const reader = new ByteReader(bytes);
        this.header = { metadataOffset: reader.varlong(), schemasKey: readText(reader) };
        return;
      }
      case KIND.metadata:
        return this.metadata.add(bytes);
      case KIND.offsets: {
        const { topicId } = decodeOffsetEntry(bytes);
        const ofTopic = this.offsets.get(topicId) ?? [];
        ofTopic.push(bytes);
        return void this.offsets.set(topicId, ofTopic);
      }
      case KIND.partition: {
        const backup = decodePartitionBackup(bytes);
        const ofTopic = this.partitions.get(backup.topicId) ?? new Map<number, PartitionBackup>();
        return void this.partitions.set(backup.topicId, ofTopic.set(backup.partition, backup));
      }
      default:
        throw new UnsupportedFormat('it has an entry of an unknown kind');
    }
  }

  *allPartitions(): Iterable<PartitionBackup> {
    for (const ofTopic of this.partitions.values()) yield* ofTopic.values();
  }
}

/** Downloads and validates the recovery point `name`. */
export async function readPoint(
  context: BackupContext,
  store: ObjectStore,
  name: string,
): Promise<RemoteResult<RecoveryPoint>> {
  const point = new RecoveryPoint(name, context.cipher !== undefined);
  const read = await readBackupObject(context, { store, key: POINTS_PREFIX + name }, (entry) => point.add(entry));
  return read.ok ? { ok: true, value: point } : read;
}
