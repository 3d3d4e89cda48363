import { OBJECT_KEYS_MAX, type ObjectStore, type StoreResult } from '@milena/platform';

/** Deletes objects, all manifests first, so that a restore does not find a manifest whose segments are gone. */
export async function deleteObjects(
  store: ObjectStore,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<StoreResult<void>> {
  const isManifest = (key: string): boolean => key.endsWith('.manifest');
  for (const group of [keys.filter(isManifest), keys.filter((key) => !isManifest(key))]) {
    for (let from = 0; from < group.length; from += OBJECT_KEYS_MAX) {
      const deleted = await store.delete(group.slice(from, from + OBJECT_KEYS_MAX), signal);
      if (!deleted.ok) return deleted;
    }
  }
  return { ok: true, value: undefined };
}
