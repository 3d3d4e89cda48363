import type { LeaderInfo } from '@milena/controller-client';
import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataBatch,
  decodeMetadataRecord,
  emptyImage,
  TransactionBuffer,
  encodedRecords,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { addOffset, invariant, runFirstStep, type Steps } from '@milena/model';
import type { Logger, Platform, TraceContext } from '@milena/platform';
import {
  applySpan,
  type CommittedBatch,
  type CommittedLeaderChange,
  type MetadataLog,
  type MetadataLogListener,
  type MetadataSnapshot,
  type NewSnapshot,
  SnapshotGenerator,
  type SnapshotTriggers,
} from '@milena/raft-driver';
import { ConditionWaiters } from './condition-waiters';

/** The log position of a published image: its last record, or the last record of the snapshot it was loaded from. */
export type PublishedAt = Pick<CommittedBatch, 'lastOffset' | 'epoch' | 'timestamp'>;

/**
 * Receives each metadata update: the delta, the new image, and the position of the last batch or snapshot in it. `trace`
 * is the span that applies the batch, if the batch is traced. A publisher with much work returns its steps. The new image
 * is visible while they run, but no wait for it ends and no other update is published.
 */
export type MetadataPublisher = (
  delta: MetadataDelta,
  image: MetadataImage,
  at: PublishedAt,
  trace?: TraceContext,
) => Iterable<void> | void;

export interface SnapshotSettings {
  readonly metadataLog: Pick<MetadataLog, 'createSnapshot'>;
  readonly triggers: SnapshotTriggers;
  readonly logger: Logger;
}

export interface MetadataFollowerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'tracer'>;
  readonly metadataLog: Pick<MetadataLog, 'subscribe'>;
  /**
   * Nothing is published before a record for which this is true; then everything up to it is published as one delta.
   * If undefined, every batch is published.
   */
  readonly publishFrom: ((record: MetadataRecord) => boolean) | undefined;
  readonly publish: MetadataPublisher;
  /** Enables writing snapshots of the published image. */
  readonly snapshots?: SnapshotSettings;
  /**
   * Called on every leader change. Not needed for calls to the active controller, which look up the leader themselves.
   */
  readonly onLeaderChange: (leader: LeaderInfo) => void;
  /** Called for every committed leader change record, in log order with the published images. */
  readonly onCommittedLeaderChange: (change: CommittedLeaderChange) => void;
  /** See MetadataLogListener.onLocalReplayDone. */
  readonly onLocalReplayDone: (() => void) | undefined;
  /** See MetadataLogListener.readsAhead. */
  readonly readsAhead?: boolean;
}

interface DecodedBatch extends Omit<CommittedBatch, 'records'> {
  readonly records: readonly MetadataRecord[];
}

/**
 * Follows the metadata log as an observer, like Kafka's MetadataLoader: it turns batches into deltas and images, and
 * publishes every image. A metadata transaction is published as one delta when it ends, and not at all if it is aborted
 * (KIP-868). Applying a traced batch creates a span `apply` in the batch's trace.
 */
export class MetadataFollower implements MetadataLogListener {
  readonly onLocalReplayDone: (() => void) | undefined;
  readonly readsAhead: boolean;
  #image = emptyImage;
  /** Replayed but not yet published. */
  #backlog: MetadataDelta | undefined;
  #isCurrent: boolean;
  #isClosed = false;
  /** The remaining steps of the publisher, while it is between two of them. */
  #publishing: Iterator<void> | undefined;
  /** End offset (exclusive) of what the log has delivered, including control records and an open transaction. */
  #deliveredEnd = 0;
  readonly #transactions = new TransactionBuffer<DecodedBatch>();
  readonly #waiters = new ConditionWaiters();
  readonly #generator: SnapshotGenerator | undefined;

  constructor(private readonly options: MetadataFollowerOptions) {
    this.#isCurrent = options.publishFrom === undefined;
    this.onLocalReplayDone = options.onLocalReplayDone;
    this.readsAhead = options.readsAhead === true;
    if (options.snapshots === undefined) return;
    const { logger, ...settings } = options.snapshots;
    this.#generator = new SnapshotGenerator({
      ...settings,
      platform: { ...options.platform, logger },
      snapshot: () => this.#newSnapshot(),
    });
  }

  /** Subscribes to the metadata log. Call once. */
  start(): void {
    this.options.metadataLog.subscribe(this);
  }

  /** The newest published image. */
  get image(): MetadataImage {
    return this.#image;
  }

  /**
   * The end offset up to which the newest image is current. It can be beyond the image's offset, because control
   * records and an open metadata transaction have no effect on the image. 0 before the first image is published.
   */
  get appliedEnd(): number {
    return this.#isCurrent && this.#backlog === undefined ? this.#deliveredEnd : 0;
  }

  /** Resolves to whether `offset` was published within `timeoutMs`. */
  waitFor(offset: number, timeoutMs: number): Promise<boolean> {
    return this.#waitUntil(() => this.#publishing === undefined && this.#image.provenance.offset >= offset, timeoutMs);
  }

  /** Resolves to whether `appliedEnd` reached `end` within `timeoutMs`. Used to wait for a read index. */
  waitForEnd(end: number, timeoutMs: number): Promise<boolean> {
    return this.#waitUntil(() => this.appliedEnd >= end, timeoutMs);
  }

  #waitUntil(isDue: () => boolean, timeoutMs: number): Promise<boolean> {
    return this.#waiters.wait(isDue, timeoutMs, this.options.platform.timers);
  }

  /**
   * Loads a snapshot, yielding after each batch, and publishes its differences from the previous image as one delta.
   */
  *onSnapshot(snapshot: MetadataSnapshot): Iterable<void> {
    if (this.#isClosed) return;
    const { clock } = this.options.platform;
    const beganMs = clock.monotonicMs();
    const { epoch, offset: end } = snapshot.id;
    const lastOffset = addOffset(end, -1);
    const delta = createSnapshotDelta(this.#image, { offset: lastOffset, epoch });
    this.#transactions.clear();
    for (const { records } of snapshot.batches()) {
      for (const value of records) delta.load(this.#seen(decodeMetadataRecord(value)));
      yield;
      if (this.#isClosed) return;
    }
    yield* this.#take(delta, { lastOffset, epoch, timestamp: snapshot.timestamp });
    this.onDelivered(end);
    this.#generator?.onSnapshot();
    const tookMs = Math.round(clock.monotonicMs() - beganMs);
    this.options.snapshots?.logger.info('loaded a metadata snapshot', { offset: end, epoch, tookMs });
  }

  onCommitted(batch: CommittedBatch): Steps | undefined {
    if (this.#isClosed) return undefined;
    invariant(this.#publishing === undefined, 'the steps of a batch must end before the next batch is delivered');
    return runFirstStep(this.#apply(batch));
  }

  *#apply(batch: CommittedBatch): Steps {
    const span = applySpan(this.options.platform, batch);
    const settled = this.#transactions.take({ ...batch, records: decodeMetadataBatch(batch.records) });
    if (settled.length > 0) {
      const delta = this.#backlog ?? createDelta(this.#image);
      for (const { records, baseOffset, epoch } of settled) {
        yield* delta.prepare(records);
        if (this.#isClosed) return;
        for (const [index, record] of records.entries()) {
          delta.replay(this.#seen(record), addOffset(baseOffset, index), epoch);
        }
      }
      yield* this.#take(delta, batch, span?.context);
    }
    this.onDelivered(addOffset(batch.lastOffset, 1));
    this.#generator?.onCommitted(batch);
    span?.end();
  }

  onElection(): void {}

  onReplicaLost(): void {}

  onCommittedLeaderChange(change: CommittedLeaderChange): void {
    if (this.#isClosed) return;
    this.options.onCommittedLeaderChange(change);
    this.onDelivered(addOffset(change.offset, 1));
  }

  onDelivered(end: number): void {
    this.#deliveredEnd = Math.max(this.#deliveredEnd, end);
    this.#waiters.check();
  }

  onLeader(): void {
    // A follower only observes the log.
  }

  onResigned(): void {
    // A follower only observes the log.
  }

  onLeaderChange(leader: LeaderInfo): void {
    if (!this.#isClosed) this.options.onLeaderChange(leader);
  }

  /** Stops publishing and resolves all pending waits with false. */
  close(): void {
    this.#isClosed = true;
    // The publisher cleans up now, before its owner closes what it works on.
    this.#publishing?.return?.();
    this.#generator?.close();
    this.#waiters.close();
  }

  #seen(record: MetadataRecord): MetadataRecord {
    this.#isCurrent ||= this.options.publishFrom?.(record) === true;
    return record;
  }

  *#take(delta: MetadataDelta, at: PublishedAt, trace?: TraceContext): Steps {
    this.#backlog = this.#isCurrent ? undefined : delta;
    if (!this.#isCurrent) return;
    this.#image = delta.apply();
    const steps = (this.options.publish(delta, this.#image, at, trace) ?? [])[Symbol.iterator]();
    while (steps.next().done !== true) {
      this.#publishing = steps;
      yield;
      this.#publishing = undefined;
    }
  }

  /** A snapshot of the published image; undefined while committed records are still unpublished. */
  #newSnapshot(): NewSnapshot | undefined {
    if (this.#backlog !== undefined || this.#transactions.isOpen) return undefined;
    const { offset, epoch } = this.#image.provenance;
    return { id: { offset: addOffset(offset, 1), epoch }, records: encodedRecords(this.#image) };
  }
}
