import {
  createDelta,
  decodeMetadataRecord,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { imageDigest, isSameImage } from '@milena/metadata/testing';
import { addOffset } from '@milena/model';
import type { CommittedBatch } from '@milena/raft-driver';
import { UncleanElectionRequests } from './unclean-election-requests';
import type { World } from '../world';
import { PartitionRules } from './partition-rules';

/** Receives the records of each newly committed batch and the resulting metadata image. */
export type CommittedObserver = (records: readonly MetadataRecord[], after: MetadataImage) => void;

/** Number of recent images retained for comparison. A node rarely lags further behind. */
const IMAGES_MAX = 4000;
/** Maximum offset distance between two images: the records of one batch, plus control records. */
const RECORDS_MAX = 1000;

/**
 * Checks R5. Replays the committed batches from the beginning to build the reference metadata, which every node's image
 * must equal at the same offset. Also checks each committed change against the controller's rules (P8, P11, P13).
 */
export class ReferenceMetadata {
  /** Reference images, by the offset of their last record. */
  readonly #images = new Map<number, MetadataImage>();
  readonly #observers: CommittedObserver[] = [];
  /** Unclean elections that an operator has requested. */
  readonly demands = new UncleanElectionRequests();
  readonly #rules: PartitionRules;
  #newest = emptyImage;

  constructor(
    private readonly world: World,
    /** Called with each batch and the resulting image. */
    private readonly onCommitted: (batch: CommittedBatch, image: MetadataImage) => void = () => undefined,
  ) {
    this.#rules = new PartitionRules(world, this.demands);
  }

  get image(): MetadataImage {
    return this.#newest;
  }

  /** Registers an observer of all batches that are committed from now on. */
  watch(observer: CommittedObserver): void {
    this.#observers.push(observer);
  }

  /** Replays and checks a newly committed batch. */
  committed(batch: CommittedBatch): void {
    const { baseOffset, epoch, records } = batch;
    const before = this.#newest;
    const decoded = records.map((record) => decodeMetadataRecord(record));
    const after = replay(before, decoded, { baseOffset, epoch });
    this.#newest = after;
    this.#images.set(after.provenance.offset, after);
    this.onCommitted(batch, after);
    if (this.#images.size > IMAGES_MAX) this.#images.delete(this.#images.keys().next().value as number);
    for (const observe of this.#observers) observe(decoded, after);
    if (after.openTransaction !== undefined) return;
    // The records of a metadata transaction are not checked until it ends.
    if (before.openTransaction !== undefined) return this.#rules.checkAllLeaders(after);
    for (const record of decoded) this.#rules.checkChange(record, before, after);
    this.#rules.checkLeaders(decoded, after);
  }

  /**
   * Returns the image of the committed records before `end`; undefined if it is no longer retained or not yet known.
   */
  before(end: number): MetadataImage | undefined {
    if (this.#newest.provenance.offset < end - 1) return undefined;
    for (let offset = end - 1; offset >= 0 && offset >= end - RECORDS_MAX; offset -= 1) {
      const image = this.#images.get(offset);
      if (image !== undefined) return image;
    }
    return undefined;
  }

  /** Compares a node's image with the reference. Skips an image that is too old or does not end at a batch boundary. */
  checkImage(node: string, image: MetadataImage): void {
    const expected = this.#images.get(image.provenance.offset);
    if (expected === undefined || isSameImage(expected, image)) return;
    const truth = imageDigest(expected);
    const seen = imageDigest(image);
    this.world.report('R5 state machine safety', `${node} has image digest ${seen}, but the log gives ${truth}`);
  }
}

function replay(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  { baseOffset, epoch }: Pick<CommittedBatch, 'baseOffset' | 'epoch'>,
): MetadataImage {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, addOffset(baseOffset, index), epoch));
  return delta.apply();
}
