import type { MetadataImage } from '../metadata-image';

/** The number that ranks a cluster's objects above those of the clusters that it was restored from, or took over from. */
export function storeGeneration({ restore, remoteStorage }: MetadataImage): number {
  return Math.max(restore?.generation ?? 0, remoteStorage?.generation ?? 0);
}
