import { crc32c } from '@milena/bytes';
import type { ObjectStore } from '@milena/platform';
import type { Manifest, ManifestPage, RemoteSegment } from './format/manifest';
import { decodeManifest, decodePage } from './format/manifest-codec';
import { objectKey, type RemotePartition } from './format/object-keys';
import { decodeIndex, type Chunk, type SegmentIndex } from './format/segment-index';
import { corruptObject, type RemoteResult } from './remote-result';

/** A manifest of this size has the pages of more than ten million segments. */
const MANIFEST_BYTES_MAX = 16 * 1024 * 1024;

/** The store and the partition whose objects a call reads or writes, and the signal that cancels the call. */
export interface RemoteAccess {
  readonly store: ObjectStore;
  readonly partition: RemotePartition;
  readonly signal: AbortSignal;
}

/** Downloads and validates the manifest `name`. */
export async function readManifest(
  { store, partition, signal }: RemoteAccess,
  name: string,
): Promise<RemoteResult<Manifest>> {
  const bytes = await store.get(objectKey(partition, name, 'manifest'), MANIFEST_BYTES_MAX, signal);
  return bytes.ok ? decodeManifest(partition, name, bytes.value) : bytes;
}

/**
 * Downloads and validates a page, and returns the segments that `page` covers. A later manifest may cover fewer
 * segments of the same page.
 */
export async function readPage(
  { store, partition, signal }: RemoteAccess,
  page: ManifestPage,
): Promise<RemoteResult<readonly RemoteSegment[]>> {
  const bytes = await store.get(objectKey(partition, page.name, 'page'), MANIFEST_BYTES_MAX, signal);
  return bytes.ok ? decodePage(partition, page, bytes.value) : bytes;
}

/** Downloads and validates the index of a segment. */
export async function readIndex(
  { store, partition, signal }: RemoteAccess,
  segment: RemoteSegment,
): Promise<RemoteResult<SegmentIndex>> {
  const bytes = await store.get(objectKey(partition, segment.name, 'index'), segment.indexBytes, signal);
  return bytes.ok ? decodeIndex(partition, segment, bytes.value) : bytes;
}

/** Downloads a chunk of the segment `name`, and verifies its length and its checksum. */
export async function readChunk(
  { store, partition, signal }: RemoteAccess,
  name: string,
  chunk: Chunk,
): Promise<RemoteResult<Buffer>> {
  const key = objectKey(partition, name, 'log');
  const bytes = await store.getRange(key, chunk, signal);
  if (!bytes.ok || (bytes.value.length === chunk.length && crc32c(bytes.value) === chunk.crc)) return bytes;
  return corruptObject(key, `the checksum of offsets ${chunk.baseOffset} to ${chunk.endOffset - 1} does not match`);
}
