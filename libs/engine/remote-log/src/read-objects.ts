import { crc32c } from '@milena/bytes';
import { invariant } from '@milena/model';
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

/** Consecutive chunks with valid checksums. `bytes` begins with the first chunk, and may extend beyond the last. */
export interface VerifiedChunks {
  readonly chunks: readonly Chunk[];
  readonly bytes: Buffer;
}

/**
 * Downloads consecutive chunks of the segment `name` in one request, and verifies their lengths and checksums. Returns
 * those before the first corrupt chunk, and fails if there are none.
 */
export async function readChunks(
  { store, partition, signal }: RemoteAccess,
  name: string,
  chunks: readonly Chunk[],
): Promise<RemoteResult<VerifiedChunks>> {
  const [first] = chunks;
  const last = chunks.at(-1);
  invariant(first !== undefined && last !== undefined, 'there is a chunk to download', { name });
  const key = objectKey(partition, name, 'log');
  const range = { position: first.position, length: last.position + last.length - first.position };
  const read = await store.getRange(key, range, signal);
  return read.ok ? verifyChunks(key, chunks, read.value) : read;
}

/**
 * Verifies the untrusted bytes of consecutive chunks of the object `key`. Returns the chunks before the first corrupt
 * one, and fails if there are none.
 */
export function verifyChunks(key: string, chunks: readonly Chunk[], read: Buffer): RemoteResult<VerifiedChunks> {
  const [first] = chunks;
  invariant(first !== undefined, 'there is a chunk to verify', { key });
  const corrupt = chunks.findIndex(({ position, length, crc }) => {
    const bytes = read.subarray(position - first.position, position - first.position + length);
    return bytes.length < length || crc32c(bytes) !== crc;
  });
  if (corrupt === 0)
    return corruptObject(key, `the checksum of offsets ${first.baseOffset} to ${first.endOffset - 1} does not match`);
  return { ok: true, value: { chunks: corrupt < 0 ? chunks : chunks.slice(0, corrupt), bytes: read } };
}
