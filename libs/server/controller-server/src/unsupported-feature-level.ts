/**
 * Thrown when the cluster has a feature level that this version does not support, so it cannot replay the metadata
 * safely.
 */
export class UnsupportedFeatureLevel extends Error {
  override readonly name = 'UnsupportedFeatureLevel';
}
