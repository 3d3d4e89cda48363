import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { KRAFT_VERSION_FEATURE } from './feature-names';

/**
 * The record that copies the quorum's kraft.version into the metadata; empty if they already agree. The source of truth
 * is the quorum's control record, which only the Raft layer reads (KIP-853).
 */
export function kraftVersionRecords(image: MetadataImage, featureLevel: number): readonly MetadataRecord[] {
  const name = KRAFT_VERSION_FEATURE;
  return image.featureLevel(name) === featureLevel ? [] : [{ type: 'FeatureLevelRecord', name, featureLevel }];
}
