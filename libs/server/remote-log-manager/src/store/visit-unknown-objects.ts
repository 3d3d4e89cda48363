import type { MetadataImage } from '@milena/metadata';
import type { ObjectStore, StoreResult } from '@milena/platform';
import { parseObjectKey, partitionPrefix, TOPICS_PREFIX, type ParsedKey } from '@milena/remote-log';

interface ListingOptions {
  readonly store: ObjectStore;
  readonly image: () => MetadataImage;
  readonly signal: AbortSignal;
}

/**
 * Lists the objects of partitions that have neither a remote log nor a tombstone in the metadata, until `isLast` is true
 * for one of them. Returns that object.
 */
export async function visitUnknownObjects(
  { store, signal, image }: ListingOptions,
  isLast: (object: ParsedKey, sizeBytes: number) => boolean,
): Promise<StoreResult<ParsedKey | undefined>> {
  const before = image();
  const isKnown = ({ topicId, partition }: ParsedKey): boolean =>
    [before, image()].some(
      (each) => each.remoteLog(topicId, partition) !== undefined || each.remoteTombstones.has(topicId),
    );
  for (let after: string | undefined, hasMore = true; hasMore;) {
    const page = await store.list(TOPICS_PREFIX, after, signal);
    if (!page.ok) return page;
    for (const { key, sizeBytes } of page.value.objects) {
      const object = parseObjectKey(key);
      // Names begin with a digit, so the next page skips the rest of a known partition.
      after = object !== undefined && isKnown(object) ? `${partitionPrefix(object)}z` : key;
      if (object !== undefined && !isKnown(object) && isLast(object, sizeBytes)) return { ok: true, value: object };
    }
    ({ hasMore } = page.value);
  }
  return { ok: true, value: undefined };
}
