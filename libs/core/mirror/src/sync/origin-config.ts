import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import type { SourceConfig } from './plan-configs';

/**
 * The topic config that has the id of the source cluster of a read-only mirror. It cannot be set, and DescribeConfigs
 * returns it only to a request that names it, so tools that copy configs never see it.
 */
export const ORIGIN_CONFIG = 'mirror.source.cluster.id';

/** Returns the value of `ORIGIN_CONFIG` for a topic of this cluster; undefined unless it is a read-only mirror. */
export function originOf(image: MetadataImage, name: string): string | undefined {
  const mirror = image.mirrorTopic(image.topicByName(name)?.id ?? '');
  return mirror && isReadOnlyMirror(mirror) ? image.mirrorLink(mirror.linkId)?.sourceClusterId : undefined;
}

/** Whether a source topic is a read-only mirror of this cluster. To mirror it back would revive a deleted topic. */
export function isMirrorOf(clusterId: string, configs: readonly SourceConfig[]): boolean {
  return configs.some(({ name, value }) => name === ORIGIN_CONFIG && value === clusterId);
}
