import { objectKey, type ObjectKind } from '../format/object-keys';
import type { RemoteAccess } from '../read-objects';
import { corruptObject, type RemoteResult } from '../remote-result';

/** Writes a small object and reads it back. Some stores accept a wrong checksum header, so only a read proves it. */
export async function putVerified(
  { store, partition, signal }: RemoteAccess,
  { name, kind, bytes }: { readonly name: string; readonly kind: ObjectKind; readonly bytes: Buffer },
): Promise<RemoteResult<void>> {
  const key = objectKey(partition, name, kind);
  const written = await store.put(key, bytes, { signal });
  if (!written.ok) return written;
  const stored = await store.get(key, bytes.length, signal);
  if (!stored.ok) return stored;
  return stored.value.equals(bytes) ? written : corruptObject(key, 'it differs from what was just written');
}
