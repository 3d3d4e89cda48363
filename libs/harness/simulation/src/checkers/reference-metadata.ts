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

const INVARIANT = 'R5 state machine safety';
/** Maximum offset distance between two images: the records of one batch, plus control records. */
const RECORDS_MAX = 1000;

/**
 * Checks R5. Replays the committed batches from the beginning to build the reference metadata, which every node's image
 * must equal at the same offset. Also checks each committed change against the controller's rules (P8, P11, P13).
 */
export class ReferenceMetadata {
  /** Reference images, by the offset of their last record. */
  readonly #images = new Map<number, MetadataImage>([[emptyImage.provenance.offset, emptyImage]]);
  /** Images that nodes had before any controller received their last batch. */
  #early: readonly (readonly [node: string, image: MetadataImage])[] = [];
  /** The records that the controller's rules have yet to see, because their metadata transaction is open. */
  #unchecked: readonly MetadataRecord[] = [];
  /** The image before those records. */
  #checked = emptyImage;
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
    const decoded = records.map((record) => decodeMetadataRecord(record));
    const after = replay(this.#newest, decoded, { baseOffset, epoch });
    this.#newest = after;
    this.#images.set(after.provenance.offset, after);
    this.onCommitted(batch, after);
    for (const observe of this.#observers) observe(decoded, after);
    const early = this.#early;
    this.#early = [];
    for (const [node, image] of early) this.checkImage(node, image);
    this.#checkRules(decoded, after);
  }

  /** Checks a batch. The batches of a metadata transaction take effect together, and are checked as one. */
  #checkRules(batch: readonly MetadataRecord[], after: MetadataImage): void {
    this.#unchecked = [...this.#unchecked, ...batch];
    if (after.openTransaction !== undefined) return;
    for (const record of this.#unchecked) this.#rules.checkChange(record, this.#checked, after);
    this.#rules.checkLeaders(this.#unchecked, after);
    this.#unchecked = [];
    this.#checked = after;
  }

  /**
   * Returns the image of the committed records before `end`; undefined if it is not yet known.
   */
  before(end: number): MetadataImage | undefined {
    if (this.#newest.provenance.offset < end - 1) return undefined;
    for (let offset = end - 1; offset >= 0 && offset >= end - RECORDS_MAX; offset -= 1) {
      const image = this.#images.get(offset);
      if (image !== undefined) return image;
    }
    return undefined;
  }

  /** Compares a node's image with the reference, as soon as the reference has reached its offset. */
  checkImage(node: string, image: MetadataImage): void {
    const { offset } = image.provenance;
    if (offset > this.#newest.provenance.offset) return void (this.#early = [...this.#early, [node, image]]);
    const expected = this.#images.get(offset);
    if (expected === undefined)
      return this.world.report(INVARIANT, `${node} has an image at offset ${offset}, where no committed batch ends`);
    if (isSameImage(expected, image)) return;
    const truth = imageDigest(expected);
    const seen = imageDigest(image);
    this.world.report(INVARIANT, `${node} has image digest ${seen}, but the log gives ${truth}`);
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
