import type { MetadataImage } from '../metadata-image';

/**
 * The id of the broker that does the cluster-wide work of tiered storage, such as deleting the objects of deleted topics:
 * the lowest unfenced one that has tiered storage. Two brokers can have this role at once while their images differ.
 */
export function remoteStorageBroker(image: MetadataImage): number | undefined {
  return image.brokers().find(({ fenced, hasRemoteStorage }) => !fenced && hasRemoteStorage === true)?.id;
}
