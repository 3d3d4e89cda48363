import type { ObjectPage, ObjectStore, StoreResult } from '@milena/platform';

/** The sizes of objects in bytes, in ascending order of their keys. */
export type Listing = ReadonlyMap<string, number>;

/**
 * Lists all objects whose keys begin with `prefix` and, if `after` is given, are greater than `prefix + after`. With
 * `lastKey`, it stops after the page that reaches that key.
 */
export async function listObjects(
  { store, signal }: { readonly store: ObjectStore; readonly signal: AbortSignal },
  prefix: string,
  after = '',
  lastKey?: string,
): Promise<StoreResult<Listing>> {
  const sizes = new Map<string, number>();
  for (let last = after === '' ? undefined : prefix + after; ;) {
    const page: StoreResult<ObjectPage> = await store.list(prefix, last, signal);
    if (!page.ok) return page;
    for (const { key, sizeBytes } of page.value.objects) sizes.set(key, sizeBytes);
    last = page.value.objects.at(-1)?.key;
    if (!page.value.hasMore || last === undefined || (lastKey !== undefined && last >= lastKey))
      return { ok: true, value: sizes };
  }
}
