import type { MetadataImage } from '../metadata-image';
import { REMOTE_STORAGE_FEATURE } from '../supported-features';

/**
 * Whether a topic has `remote.storage.enable=true` and the cluster supports it. In ZooKeeper mode no topic is tiered,
 * even if a tool has written the config to its znode.
 */
export function isTieredTopic(image: MetadataImage, name: string): boolean {
  const value = image.configValue({ type: 'TOPIC', name }, 'remote.storage.enable');
  return value?.trim().toLowerCase() === 'true' && image.featureLevel(REMOTE_STORAGE_FEATURE) > 0;
}
