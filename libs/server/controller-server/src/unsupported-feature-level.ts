import { finalizedFeaturesError } from '@milena/controller';
import type { MetadataImage, SupportedFeature } from '@milena/metadata';

/**
 * Thrown when the cluster has a feature level that this version does not support, so it cannot replay the metadata
 * safely.
 */
class UnsupportedFeatureLevel extends Error {
  override readonly name = 'UnsupportedFeatureLevel';
}

/** Throws UnsupportedFeatureLevel if a finalized feature level is outside `features`, which this controller supports. */
export function checkFeatureLevels(image: MetadataImage, features: readonly SupportedFeature[]): void {
  const why = finalizedFeaturesError(image, { node: 'this controller', features });
  if (why !== undefined) throw new UnsupportedFeatureLevel(why);
}
