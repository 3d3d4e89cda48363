import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataBatch,
  decodeMetadataRecord,
  emptyImage,
  encodeMetadataRecord,
  encodedRecords,
  METADATA_VERSION_FEATURE,
  METADATA_VERSION_MIN,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  type SupportedFeature,
} from '@milena/metadata';
import { addOffset } from '@milena/model';
import type { MetadataSnapshot, NewSnapshot } from '@milena/raft-driver';
import type { ReplayedBatch, StateMachine } from '@milena/replicated-state';
import { callMemory } from './znodes/call-memory';
import { checkFeatureLevels } from './unsupported-feature-level';

/**
 * The cluster metadata as a replicated state machine: images, advanced by metadata records. Throws
 * UnsupportedFeatureLevel if a finalized feature level is outside `features`. `onReplayed` gets each new image, with
 * its delta and batch.
 */
export function metadataStateMachine(
  features: readonly SupportedFeature[],
  onReplayed?: (image: MetadataImage, delta: MetadataDelta, batch: ReplayedBatch<MetadataRecord>) => void,
): StateMachine<MetadataImage, MetadataRecord> {
  return {
    initial: emptyImage,
    replay(image, batch) {
      const delta = replayedDelta(image, batch);
      const after = delta.apply();
      onReplayed?.(after, delta, batch);
      return delta.hasChanged('features') ? supported(after, features) : after;
    },
    encode: encodeMetadataRecord,
    decode: decodeMetadataBatch,
    memoryOf: callMemory,
  };
}

/** The delta of one batch on top of an image. It has not been applied yet. */
export function replayedDelta(
  image: MetadataImage,
  { records, baseOffset, epoch }: ReplayedBatch<MetadataRecord>,
): MetadataDelta {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, addOffset(baseOffset, index), epoch));
  return delta;
}

function supported(image: MetadataImage, features: readonly SupportedFeature[]): MetadataImage {
  // The history of an upgraded cluster starts at lower levels. A controller raises the last one when it becomes active.
  if (image.featureLevel(METADATA_VERSION_FEATURE) >= METADATA_VERSION_MIN) checkFeatureLevels(image, features);
  return image;
}

/** Loads the image from a snapshot, yielding after each batch. Throws UnsupportedFeatureLevel, as replaying does. */
export function* imageOfSnapshot(
  { id, batches }: MetadataSnapshot,
  features: readonly SupportedFeature[],
): Generator<void, MetadataImage, void> {
  const delta = createSnapshotDelta(emptyImage, { offset: addOffset(id.offset, -1), epoch: id.epoch });
  for (const { records } of batches()) {
    for (const value of records) delta.load(decodeMetadataRecord(value));
    yield;
  }
  return supported(delta.apply(), features);
}

/** The snapshot of an image; undefined in the middle of a transaction. */
export function snapshotOfImage(image: MetadataImage): NewSnapshot | undefined {
  if (image.openTransaction !== undefined) return undefined;
  const { offset, epoch } = image.provenance;
  return { id: { offset: addOffset(offset, 1), epoch }, records: encodedRecords(image) };
}
