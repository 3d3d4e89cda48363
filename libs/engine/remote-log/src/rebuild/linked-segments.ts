import { objectKey } from '../format/object-keys';
import { decodeLinkedSegment, type LinkedSegment } from '../format/segment-index';
import type { Listing } from '../list-objects';
import type { RemoteAccess } from '../read-objects';
import { isObjectLost, type RemoteResult } from '../remote-result';

const CONCURRENT_READS = 8;

/** Segments by name. */
export type LinkedSegments = ReadonlyMap<string, LinkedSegment>;

/**
 * Downloads the indexes of the segments `names`, which `listing` has. The result omits a segment if its index is missing or
 * corrupt, or its `.log` object is missing or has another size. An index is written only after its segment was read back.
 */
export async function readLinkedSegments(
  { store, partition, signal }: RemoteAccess,
  listing: Listing,
  names: readonly string[],
): Promise<RemoteResult<LinkedSegments>> {
  const read = async (name: string): Promise<RemoteResult<LinkedSegment>> => {
    const key = objectKey(partition, name, 'index');
    const bytes = await store.get(key, listing.get(key) ?? 0, signal);
    return bytes.ok ? decodeLinkedSegment(partition, name, bytes.value) : bytes;
  };
  const segments = new Map<string, LinkedSegment>();
  for (let from = 0; from < names.length; from += CONCURRENT_READS) {
    for (const segment of await Promise.all(names.slice(from, from + CONCURRENT_READS).map(read))) {
      if (!segment.ok && !isObjectLost(segment.error)) return segment;
      if (segment.ok && listing.get(objectKey(partition, segment.value.name, 'log')) === segment.value.sizeBytes)
        segments.set(segment.value.name, segment.value);
    }
  }
  return { ok: true, value: segments };
}

/**
 * Returns the remote log that ends with `last`, oldest segment first. It follows the links between the segments until one
 * has `startOffset` or is missing. Only a committed segment is ever linked to, so no failed attempt is among the
 * earlier ones.
 */
export function chainEndingWith(last: LinkedSegment, segments: LinkedSegments, startOffset: number): LinkedSegment[] {
  const chain = [last];
  for (let next = last; next.baseOffset > startOffset;) {
    const previous = segments.get(next.previous);
    if (previous?.endOffset !== next.baseOffset) break;
    chain.push((next = previous));
  }
  return chain.reverse();
}
