import { checksumOf, encodeUnderKey } from '../format/envelope';
import type { RemoteSegment } from '../format/manifest';
import { objectKey, type RemotePartition } from '../format/object-keys';
import { encodeWithoutProducers } from '../format/segment-index';
import type { RemoteAccess } from '../read-objects';
import type { RemoteResult } from '../remote-result';
import { putVerified } from './put-verified';

/**
 * Copies a segment of `source` to the partition of `access`, in the same store, and returns the entry of the copy. Only
 * the index is downloaded, because it contains its own key. With `clearsProducers`, it loses the producer state.
 */
export async function copySegment(
  access: RemoteAccess,
  source: RemotePartition,
  segment: RemoteSegment,
  { clearsProducers }: { readonly clearsProducers: boolean },
): Promise<RemoteResult<RemoteSegment>> {
  const { store, partition, signal } = access;
  const { name } = segment;
  const indexKey = objectKey(source, name, 'index');
  const stored = await store.get(indexKey, segment.indexBytes, signal);
  if (!stored.ok) return stored;
  const index = clearsProducers
    ? encodeWithoutProducers({ source, partition }, segment, stored.value)
    : encodeUnderKey(indexKey, stored.value, objectKey(partition, name, 'index'));
  if (!index.ok) return index;
  const copied = await store.copyFrom(store, objectKey(source, name, 'log'), signal, objectKey(partition, name, 'log'));
  if (!copied.ok) return copied;
  const written = await putVerified(access, { name, kind: 'index', bytes: index.value });
  return written.ok
    ? { ok: true, value: { ...segment, indexBytes: index.value.length, indexCrc: checksumOf(index.value) } }
    : written;
}
