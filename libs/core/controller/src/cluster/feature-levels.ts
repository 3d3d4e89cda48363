import { METADATA_VERSION_FEATURE, type MetadataImage, type SupportedFeature } from '@milena/metadata';

/** Whether the cluster is in ZooKeeper mode. A KRaft controller sets metadata.version before it handles any request. */
function isZookeeperMode(image: MetadataImage): boolean {
  return image.featureLevel(METADATA_VERSION_FEATURE) === 0;
}

/** Whether every change must fit into znodes: in ZooKeeper mode, and during the dual write of a migration to KRaft. */
export function isStoredInZookeeper(image: MetadataImage): boolean {
  return isZookeeperMode(image) || image.zkMigration.state === 'MIGRATION';
}

/** The feature levels that one node supports. A level can be finalized only if every node supports it. */
export interface FeatureSupport {
  /** Name of the node in error messages, such as `broker 1` or `controller 101`. */
  readonly node: string;
  readonly features: readonly SupportedFeature[];
}

/**
 * The supported features of every node: this controller, registered controllers, and brokers, including fenced ones.
 */
export function supportInCluster(
  image: MetadataImage,
  ownFeatures: readonly SupportedFeature[],
): readonly FeatureSupport[] {
  return [
    { node: 'this controller', features: ownFeatures },
    ...image.controllers().map(({ id, features }) => ({ node: `controller ${id}`, features })),
    ...image.brokers().map(({ id, features }) => ({ node: `broker ${id}`, features })),
  ];
}

/** The reason why a node does not support the finalized feature levels; undefined if it does (KIP-778). */
export function finalizedFeaturesError(image: MetadataImage, support: FeatureSupport): string | undefined {
  for (const [name, level] of image.features()) {
    const reason = featureSupportError(support, name, level);
    if (reason !== undefined) return `the cluster is at level ${level} of ${name}, and ${reason}`;
  }
  return undefined;
}

/** The reason why a node does not support a feature level; undefined if it does. Level 0 means disabled. */
export function featureSupportError(
  { node, features }: FeatureSupport,
  name: string,
  level: number,
): string | undefined {
  const range = features.find((feature) => feature.name === name);
  if (range === undefined) return level === 0 ? undefined : `${node} does not support the feature`;
  if (range.minLevel <= level && level <= range.maxLevel) return undefined;
  return `${node} supports levels ${range.minLevel} to ${range.maxLevel} only`;
}
