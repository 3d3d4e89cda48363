import { ByteReader, ByteWriter, crc32c } from '@milena/bytes';
import { offset, uuidFromBytes, uuidToBytes, type Uuid } from '@milena/model';
import { LOG_BEGINNING, type LogPosition } from './log-position';
import { pagesChecksum, type StorePage } from './store-page';

/** A store with another version is rebuilt from the log. */
const FORMAT_VERSION = 2;
const MANIFEST_BYTES = 69;
/** Reading a page costs about as much as replaying this many bytes, so that many small pages trigger compaction too. */
const PAGE_OVERHEAD_BYTES = 1024;

/**
 * Describes the stored pages of one partition, and is written atomically with every change of them. Replaying the pages
 * in order yields the same state as replaying the log up to the manifest's position.
 */
export interface StoreManifest extends LogPosition {
  /** Distinguishes a topic that was re-created under the same name. */
  readonly topicId: Uuid;
  /** The number of the next page to append. */
  readonly nextPage: number;
  /** The pages below this number are compacted: they have no superseded records, and no tombstones. */
  readonly firstDirtyPage: number;
  /** The `pagesWeight` of all pages. */
  readonly weight: number;
  /** The `pagesWeight` of the compacted pages. */
  readonly cleanWeight: number;
  /** The `pagesChecksum` of all pages. It reveals a page that is missing, outdated or left over. */
  readonly checksum: number;
}

/** An atomic change of a partition's pages. An added page may have the number of a removed one. */
export interface PageChange {
  readonly removed: readonly StorePage[];
  readonly added: readonly StorePage[];
}

/** Returns the manifest of a partition without pages. */
export function emptyManifest(topicId: Uuid): StoreManifest {
  return { topicId, ...LOG_BEGINNING, nextPage: 0, firstDirtyPage: 0, weight: 0, cleanWeight: 0, checksum: 0 };
}

/** Estimates the cost of loading pages, in bytes. */
export function pagesWeight(pages: readonly StorePage[]): number {
  return pages.reduce((sum, { bytes }) => sum + bytes.length + PAGE_OVERHEAD_BYTES, 0);
}

/** Returns the manifest that describes the pages after a change. */
export function manifestAfter(manifest: StoreManifest, { removed, added }: PageChange): StoreManifest {
  return {
    ...manifest,
    nextPage: added.reduce((next, { number }) => Math.max(next, number + 1), manifest.nextPage),
    weight: manifest.weight + pagesWeight(added) - pagesWeight(removed),
    checksum: manifest.checksum ^ pagesChecksum(added) ^ pagesChecksum(removed),
  };
}

/** Encodes a manifest. The CRC-32C comes first, so that a reader of version 1 sees a foreign topic ID and discards it. */
export function encodeManifest(manifest: StoreManifest): Buffer {
  const writer = new ByteWriter(MANIFEST_BYTES);
  writer.uint32(0);
  writer.uint8(FORMAT_VERSION);
  writer.bytes(uuidToBytes(manifest.topicId));
  writer.int64(manifest.nextOffset);
  writer.int32(manifest.epoch);
  writer.int64(manifest.nextPage);
  writer.int64(manifest.firstDirtyPage);
  writer.int64(manifest.weight);
  writer.int64(manifest.cleanWeight);
  writer.int32(manifest.checksum);
  const bytes = writer.finish();
  bytes.writeUInt32BE(crc32c(bytes.subarray(4)));
  return bytes;
}

/** Decodes a manifest. Returns undefined if it is corrupt or has another format version. */
export function decodeManifest(bytes: Buffer): StoreManifest | undefined {
  if (bytes.length !== MANIFEST_BYTES) return undefined;
  const reader = new ByteReader(bytes);
  if (reader.uint32() !== crc32c(bytes.subarray(4)) || reader.uint8() !== FORMAT_VERSION) return undefined;
  return {
    topicId: uuidFromBytes(reader.bytes(16)),
    nextOffset: offset(reader.int64()),
    epoch: reader.int32(),
    nextPage: reader.int64(),
    firstDirtyPage: reader.int64(),
    weight: reader.int64(),
    cleanWeight: reader.int64(),
    checksum: reader.int32(),
  };
}
