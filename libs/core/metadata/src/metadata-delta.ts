import { invariant, type Offset, type Steps, type Uuid } from '@milena/model';
import type { ConfigResource } from './config-resource';
import { imageChanges, isSamePart, type ImageChanges } from './image-changes';
import { createDraft, finishDraft, VALUE_PARTS, type ImageDraft, type ValuePart } from './image-draft';
import { emptyImage, MetadataImage, type OpenTransaction, type Provenance } from './metadata-image';
import { RECORD_TYPES, type MetadataRecord } from './metadata-record';
import type { ClientRecord } from './records/client-record-types';
import { forgetDeletedTopics } from './records/producer-record-types';
import type { RecordType, RecordTypes } from './records/record-type';
import type { ZnodeEvent } from './znodes/stored-znode';

/** The annotation checks that every record type has an entry, whose replay needs only state that an image has. */
const REPLAYED_TYPES: RecordTypes<MetadataRecord, ImageDraft> = RECORD_TYPES;

/** Maximum number of records in a metadata transaction, including its markers. Writers must stay within it. */
export const TRANSACTION_RECORDS_MAX = 1_000_000;

/**
 * Replays records on top of an image to build the next image, and tracks what changed. Usage: `createDelta(image)`,
 * `replay` each record in log order, then `apply()` once. A record that is inconsistent with the image (an unknown
 * topic, a stale broker epoch) means a corrupt log or a bug, and throws InvariantViolation.
 *
 * If a transaction (KIP-868) is still open, the resulting image has an `openTransaction`. Only controllers use such
 * images, because they decide on top of their own unfinished records; other nodes use a TransactionBuffer.
 */
export class MetadataDelta {
  /** The image that the changes are relative to. */
  readonly base: MetadataImage;
  /** Whether a snapshot replaces the base, so that no record states what was removed. */
  readonly isSnapshot: boolean;
  #provenance: Provenance;
  #draft: ImageDraft;
  #transaction: OpenTransaction | undefined;
  /** True if the content is not derived from `base`, so that changes must be found by comparing the images. */
  #compares: boolean;
  #applied: MetadataImage | undefined;
  #compared: ImageChanges | undefined;

  /** Use `createDelta` or `createSnapshotDelta`. `snapshot` is the position of the last record in the snapshot. */
  constructor(base: MetadataImage, snapshot?: Provenance) {
    this.base = base;
    const contents = (snapshot === undefined ? base : emptyImage).contents();
    this.isSnapshot = snapshot !== undefined;
    this.#compares = this.isSnapshot;
    this.#provenance = snapshot ?? contents.provenance;
    this.#draft = createDraft(contents, { tracks: !this.#compares });
    this.#transaction = contents.openTransaction;
  }

  /** Ids of brokers registered, changed or removed. */
  get changedBrokers(): ReadonlySet<number> {
    return this.#comparison()?.brokers ?? this.#draft.changedBrokers;
  }

  /** Ids of controllers registered or removed. */
  get changedControllers(): ReadonlySet<number> {
    return this.#comparison()?.controllers ?? this.#draft.changedControllers;
  }

  /** Topics that were created or changed and still exist, each with the indexes of its changed partitions. */
  get changedTopics(): ReadonlyMap<Uuid, ReadonlySet<number>> {
    return this.#comparison()?.topics ?? this.#draft.topics.changed;
  }

  /** The topics of the base image that were deleted: their names by id. */
  get deletedTopics(): ReadonlyMap<Uuid, string> {
    return this.#comparison()?.deletedTopics ?? this.#draft.topics.deleted;
  }

  /** The partitions whose remote log changed, by topic id. A remote log is not a change of `changedTopics`. */
  get changedRemoteLogs(): ReadonlyMap<Uuid, ReadonlySet<number>> {
    return this.#comparison()?.remoteLogs ?? this.#draft.changedRemoteLogs;
  }

  /**
   * Ids of the existing topics whose `mirrorTopic`, or a `mirrorPartition`, changed. That is not a change of
   * `changedTopics`. For links, see `hasChanged('mirrorLinks')`.
   */
  get changedMirrorTopics(): ReadonlySet<Uuid> {
    return this.#comparison()?.mirrorTopics ?? this.#draft.changedMirrorTopics;
  }

  /** Resources whose configuration changed. Those of deleted topics are not listed. */
  get changedConfigs(): readonly ConfigResource[] {
    return this.#comparison()?.configs ?? [...this.#draft.changedConfigs.values()];
  }

  /** Whether a part of the image changed, such as `features` or `zkMigration`. */
  hasChanged(part: ValuePart): boolean {
    if (this.#compares) return !isSamePart(this.base, this.#appliedImage(), part);
    return this.#draft[part] !== this.base.contents()[part];
  }

  /** The replayed records of client quotas, SCRAM credentials and ACLs, in order. */
  get clientRecords(): readonly ClientRecord[] {
    return this.#draft.clientRecords;
  }

  /** The changes to znodes, in order. */
  get znodeEvents(): readonly ZnodeEvent[] {
    return this.#comparison()?.znodes ?? this.#draft.znodes.events;
  }

  /** Whether only the offset changed. */
  get isEmpty(): boolean {
    const count = this.changedTopics.size + this.deletedTopics.size + this.znodeEvents.length;
    return count === 0 && !VALUE_PARTS.some((part) => this.hasChanged(part));
  }

  /**
   * Does most of the work of replaying a batch ahead and in steps, if it changes many znodes. A multi or the end of a
   * session is one record however large, and must take effect at once. The offsets need not be known yet. The next
   * replay of these very records on the same znodes, by this delta or another, then takes little time.
   */
  prepare(records: readonly MetadataRecord[]): Steps {
    return this.#draft.znodes.prepare(records);
  }

  /** Replays the record at `offset`, which was written in leader epoch `epoch`. */
  replay(record: MetadataRecord, offset: Offset, epoch: number): void {
    invariant(offset > this.#provenance.offset, 'records must be replayed in order', {
      offset,
      after: this.#provenance.offset,
    });
    this.#change(record, offset);
    this.#provenance = { offset, epoch };
  }

  /** Replays a record of the snapshot that this delta was created for. Its offset in the snapshot is irrelevant. */
  load(record: MetadataRecord): void {
    this.#change(record, this.#provenance.offset);
    if (record.type === 'ProducerIdsRecord' && record.deletedTopics === undefined) forgetDeletedTopics(this.#draft);
  }

  /** Builds the new image. The change lists stay readable, but no more records may be replayed. */
  apply(): MetadataImage {
    const image = new MetadataImage(finishDraft(this.#draft, this.#provenance, this.#transaction));
    this.#applied = image;
    return image;
  }

  #change(record: MetadataRecord, offset: Offset): void {
    switch (record.type) {
      case 'BeginTransactionRecord':
        return this.#begin(record.name, offset);
      case 'EndTransactionRecord':
        return this.#end();
      case 'AbortTransactionRecord':
        return this.#abort();
      default:
        // The table pairs each entry with its record type, but the compiler cannot prove that for a lookup.
        return (REPLAYED_TYPES[record.type] as RecordType<MetadataRecord, ImageDraft>).replay(
          this.#draft,
          record,
          offset,
        );
    }
  }

  #begin(name: string, offset: Offset): void {
    invariant(this.#transaction === undefined, 'metadata transactions must not be nested', {
      name,
      open: this.#transaction?.name,
    });
    invariant(!this.#compares && this.isEmpty, 'a metadata transaction must begin at the start of a batch', {
      name,
      offset,
    });
    this.#transaction = { name, offset, before: this.base };
  }

  #open(): OpenTransaction {
    invariant(this.#transaction !== undefined, 'a metadata transaction must be open when it is ended or aborted', {});
    return this.#transaction;
  }

  #end(): void {
    this.#open();
    this.#transaction = undefined;
  }

  /** Restores the contents from before the transaction. The changes must then be found by comparing images. */
  #abort(): void {
    this.#draft = createDraft(this.#open().before.contents(), { tracks: false });
    this.#transaction = undefined;
    this.#compares = true;
  }

  #comparison(): ImageChanges | undefined {
    if (!this.#compares) return undefined;
    this.#compared ??= imageChanges(this.base, this.#appliedImage());
    return this.#compared;
  }

  #appliedImage(): MetadataImage {
    invariant(
      this.#applied !== undefined,
      'a delta with a snapshot or an abort must be applied before its changes are read',
      {},
    );
    return this.#applied;
  }
}

/** Starts a delta on top of `image`. */
export function createDelta(image: MetadataImage): MetadataDelta {
  return new MetadataDelta(image);
}

/**
 * Starts a delta into which a complete snapshot is loaded with `load`. The new image contains only the snapshot; after
 * `apply`, the change lists describe the differences from `base`. `last` is the position of the last record in the
 * snapshot: the snapshot id's offset minus one, and its epoch.
 */
export function createSnapshotDelta(base: MetadataImage, last: Provenance): MetadataDelta {
  return new MetadataDelta(base, last);
}
