import {
  failure,
  maxOffset,
  NO_EPOCH,
  NO_OFFSET,
  NO_PRODUCER_ID,
  success,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
} from '@milena/model';
import type { BatchHeader, TransactionMarker } from '@milena/record-batch';
import { OpenTransactions, type EndedTransaction } from './open-transactions';

/**
 * Number of batches retained per producer for duplicate detection, and so the most that a producer may have in flight
 * to one broker (KIP-98, KAFKA-5494). As many again are retained from before the last change of leader.
 */
const PRODUCER_BATCHES_MAX = 5;

/** The largest sequence number, after which sequences wrap to 0. */
const SEQUENCE_MAX = 0x7fffffff;
const NO_SEQUENCE = -1;
/** A batch that is this many offsets behind its producer's newest one may share its sequences with a future batch. */
const WRAP_DISTANCE = 2 ** 30;
/** Up to this many producers, the periodic expiry is soon enough. */
const EARLY_EXPIRY_SIZE_MIN = 100_000;

/** Sequence numbers and offsets of one appended batch. `offsetDelta` is its record count minus one. */
export interface ProducerBatch {
  readonly lastSequence: number;
  readonly lastOffset: Offset;
  readonly offsetDelta: number;
  readonly timestamp: TimestampMs;
}

/** A partition's state for one producer. `batches` has only batches of `epoch`, oldest first, and may be empty. */
export interface ProducerEntry {
  readonly producerId: ProducerId;
  readonly epoch: number;
  readonly batches: readonly ProducerBatch[];
  readonly lastTimestamp: TimestampMs;
  readonly coordinatorEpoch: number;
  /** First offset of the open transaction; -1 when none is open. */
  readonly currentTxnFirstOffset: Offset;
}

/** Result of the sequence check: append the batch, or respond to a duplicate with the offsets of the original. */
export type ProducerVerdict =
  | { readonly kind: 'append' }
  | {
      readonly kind: 'duplicate';
      readonly firstOffset: Offset;
      readonly lastOffset: Offset;
      readonly timestamp: TimestampMs;
    };

/** Which batches of a log were mirrored from another cluster (decision 88). */
export interface MirroredEpochs {
  /** The batches with a lower leader epoch are mirrored. Undefined if the log has never been a mirror. */
  readonly firstLocalEpoch: number | undefined;
}

/** The `firstLocalEpoch` of a read-only mirror, which is above every leader epoch. */
export const ALL_EPOCHS_MIRRORED = 2 ** 31;

/**
 * The coordinator epoch of a mirrored transaction, which no coordinator of this cluster knows, and of the marker that
 * aborts it. It marks the transaction in producer snapshots too, without a change of their format. Such a marker removes
 * its producer's state, so the transactions of a restored topic have this epoch as well (decision 99).
 */
export const MIRROR_COORDINATOR_EPOCH = -2;

/** The retriable error of a write for a local producer whose id an open, mirrored transaction has too. */
export const MIRRORED_TRANSACTION_IS_OPEN = failure(
  'KAFKA_STORAGE_ERROR',
  'a mirrored transaction with the same producer id has not been aborted yet',
);

const APPEND: Result<ProducerVerdict> = success({ kind: 'append' });

/** `sequence` moved forward by `count`, wrapping after 2^31 - 1. */
export function addSequence(sequence: number, count: number): number {
  return sequence > SEQUENCE_MAX - count ? count - (SEQUENCE_MAX - sequence) - 1 : sequence + count;
}

/** Returns the sequence number of the first record of a batch. */
export function firstSequence({ lastSequence, offsetDelta }: ProducerBatch): number {
  return lastSequence < offsetDelta ? SEQUENCE_MAX - (offsetDelta - lastSequence) + 1 : lastSequence - offsetDelta;
}

/**
 * The idempotent and transactional producer state of one partition (KIP-98; Kafka's ProducerStateManager): each
 * producer's last batches and open transaction. `check` validates a batch before the leader appends it; `update`
 * and `endTransaction` apply batches that are in the log. A producer stays until it expires, because the retry of a
 * forgotten one would be appended again. The leader bounds their number by rejecting new producers.
 *
 * The producer of a mirrored batch has an entry only while its transaction is open. Its id comes from another cluster,
 * so its sequence numbers and epochs must not apply to a local producer with the same id.
 */
export class ProducerState {
  /** Least recently updated first. */
  readonly #producers = new Map<ProducerId, ProducerEntry>();
  readonly transactions = new OpenTransactions();
  #mayHaveDropped = false;
  /** The number of producers after the last expiry or restore. */
  #settledSize = 0;
  /** The leader epoch of the newest batch with a producer id, and the offset of the first such batch in that epoch. */
  #leadership = { epoch: NO_EPOCH, firstOffset: NO_OFFSET };

  constructor(public mirrored: MirroredEpochs = { firstLocalEpoch: undefined }) {}

  get size(): number {
    return this.#producers.size;
  }

  /** Whether the producers are many, and have doubled since the last `expire`, which then takes constant time for each new one. */
  get isExpiryDue(): boolean {
    return this.#producers.size > Math.max(EARLY_EXPIRY_SIZE_MIN, 2 * this.#settledSize);
  }

  /** Whether a producer may have been dropped: by expiry, or because the state was restored. */
  get mayHaveDropped(): boolean {
    return this.#mayHaveDropped;
  }

  /** Every producer known, least recently active first. */
  entries(): Iterable<ProducerEntry> {
    return this.#producers.values();
  }

  entry(producerId: ProducerId): ProducerEntry | undefined {
    return this.#producers.get(producerId);
  }

  /** The producers whose open transaction began in a mirrored batch, oldest first. */
  mirroredTransactions(): readonly ProducerEntry[] {
    return this.transactions.producerIds
      .flatMap((producerId) => this.#producers.get(producerId) ?? [])
      .filter(({ coordinatorEpoch }) => coordinatorEpoch === MIRROR_COORDINATOR_EPOCH);
  }

  /**
   * Returns the last stable offset of a log that starts at `logStartOffset`. A mirrored transaction does not hold it back
   * once all its records are deleted: an unclean election can make the source forget the transaction, and if the source has
   * also deleted those offsets, the mirror sees no divergence and never gets a marker.
   */
  lastStableOffset(highWatermark: Offset, logStartOffset: Offset): Offset {
    const stable = this.transactions.lastStableOffset(highWatermark);
    if (stable >= logStartOffset) return stable;
    const isDeleted = (producerId: ProducerId): boolean => {
      const entry = this.#producers.get(producerId);
      const last = entry?.coordinatorEpoch === MIRROR_COORDINATOR_EPOCH ? entry.batches.at(-1) : undefined;
      return last !== undefined && last.lastOffset < logStartOffset;
    };
    return maxOffset(logStartOffset, this.transactions.lastStableOffset(highWatermark, isDeleted));
  }

  /**
   * Validates a batch's producer epoch and sequence; its offsets are ignored. Batches without a producer id always
   * pass. Batches that brokers write themselves have no sequence.
   *
   * An unknown producer may start with any sequence, because its state may be lost (KIP-360). `isStateComplete` means
   * that this state has all that the batch's producer ever wrote to the partition. An unknown producer must then start
   * at 0: otherwise its first batch, which is still in flight, could never be written.
   *
   * Errors: INVALID_PRODUCER_EPOCH for an older epoch; OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, or a new epoch that does
   * not start at 0; INVALID_TXN_STATE for a non-transactional batch during the producer's open transaction.
   */
  check(header: BatchHeader, isStateComplete = false): Result<ProducerVerdict> {
    if (header.producerId === NO_PRODUCER_ID || header.isControl) return APPEND;
    const entry = this.#producers.get(header.producerId);
    const { producerEpoch, baseSequence } = header;
    if (entry === undefined && baseSequence > 0 && isStateComplete) {
      return failure(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
        `the first batch of producer ${header.producerId} in a new partition must have sequence 0, not ${baseSequence}`,
      );
    }
    if (entry?.coordinatorEpoch === MIRROR_COORDINATOR_EPOCH) return MIRRORED_TRANSACTION_IS_OPEN;
    if (entry === undefined || entry.epoch === NO_EPOCH) return APPEND;
    if (producerEpoch < entry.epoch) {
      return failure(
        'INVALID_PRODUCER_EPOCH',
        `producer ${header.producerId} has epoch ${entry.epoch}, but the batch has the older epoch ${producerEpoch}`,
      );
    }
    if (entry.currentTxnFirstOffset !== NO_OFFSET && !header.isTransactional) {
      return failure(
        'INVALID_TXN_STATE',
        `producer ${header.producerId} cannot write a non-transactional batch while it has an open transaction`,
      );
    }
    if (baseSequence === NO_SEQUENCE) return APPEND;
    if (producerEpoch > entry.epoch) {
      if (baseSequence === 0) return APPEND;
      return failure(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
        `new epoch ${producerEpoch} of producer ${header.producerId} must start with sequence 0, not ${baseSequence}`,
      );
    }
    const duplicate = findDuplicate(entry, header);
    if (duplicate !== undefined) {
      const { lastOffset, offsetDelta, timestamp } = duplicate;
      return success({ kind: 'duplicate', firstOffset: (lastOffset - offsetDelta) as Offset, lastOffset, timestamp });
    }
    const last = entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
    const expected = addSequence(last, 1);
    if (baseSequence === expected) return APPEND;
    return failure(
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      `producer ${header.producerId} sent sequence ${baseSequence}, expected ${expected}`,
    );
  }

  /** Applies an appended data batch with its final offsets. Does not validate it, because the leader already has. */
  update(header: BatchHeader): void {
    const { producerId, producerEpoch, baseOffset, maxTimestamp, isTransactional } = header;
    const isMirrored = this.#isMirrored(header);
    if (producerId === NO_PRODUCER_ID || (isMirrored && !isTransactional)) return;
    const { partitionLeaderEpoch: epoch } = header;
    if (epoch !== this.#leadership.epoch) this.#leadership = { epoch, firstOffset: baseOffset };
    const known = this.#producers.get(producerId);
    const earlier = known?.epoch === producerEpoch ? known.batches : [];
    const begins = isTransactional && (known === undefined || known.currentTxnFirstOffset === NO_OFFSET);
    this.#put({
      producerId,
      epoch: producerEpoch,
      batches:
        header.baseSequence === NO_SEQUENCE ? earlier : withNewest(earlier, of(header), this.#leadership.firstOffset),
      lastTimestamp: maxTimestamp,
      coordinatorEpoch: isMirrored ? MIRROR_COORDINATOR_EPOCH : (known?.coordinatorEpoch ?? NO_EPOCH),
      currentTxnFirstOffset: begins ? baseOffset : (known?.currentTxnFirstOffset ?? NO_OFFSET),
    });
    if (begins) this.transactions.begun(producerId, baseOffset);
  }

  /** Applies an appended transaction marker. Returns the ended transaction, or undefined if it had no records here. */
  endTransaction(header: BatchHeader, { outcome, coordinatorEpoch }: TransactionMarker): EndedTransaction | undefined {
    const { producerId, producerEpoch, lastOffset, maxTimestamp } = header;
    const known = this.#producers.get(producerId);
    if (this.#isMirrored(header) || coordinatorEpoch === MIRROR_COORDINATOR_EPOCH) this.#producers.delete(producerId);
    else {
      this.#put({
        producerId,
        epoch: producerEpoch,
        batches: known?.epoch === producerEpoch ? known.batches : [],
        lastTimestamp: maxTimestamp,
        coordinatorEpoch,
        currentTxnFirstOffset: NO_OFFSET,
      });
    }
    if (known === undefined || known.currentTxnFirstOffset === NO_OFFSET) return undefined;
    const firstOffset = known.currentTxnFirstOffset;
    const ended = { producerId, firstOffset, lastOffset, isAborted: outcome === 'abort' };
    this.transactions.ended(ended);
    return ended;
  }

  /**
   * Expires producers without an open transaction whose last batch is at least `maxAgeMs` old. Returns their number.
   */
  expire(now: TimestampMs, maxAgeMs: number): number {
    const before = this.#producers.size;
    for (const entry of this.#producers.values()) {
      const idle = entry.currentTxnFirstOffset === NO_OFFSET && now - entry.lastTimestamp >= maxAgeMs;
      if (idle) this.#producers.delete(entry.producerId);
    }
    this.#mayHaveDropped ||= this.#producers.size < before;
    this.#settledSize = this.#producers.size;
    return before - this.#producers.size;
  }

  /** Replaces all producer state, for example with the entries of a producer snapshot. */
  restore(entries: Iterable<ProducerEntry>): void {
    this.#mayHaveDropped = true;
    this.#leadership = { epoch: NO_EPOCH, firstOffset: NO_OFFSET };
    this.#producers.clear();
    this.transactions.clear();
    for (const entry of entries) this.#put(entry);
    this.#settledSize = this.#producers.size;
    const open = [...this.#producers.values()].filter((entry) => entry.currentTxnFirstOffset !== NO_OFFSET);
    open.sort((left, right) => left.currentTxnFirstOffset - right.currentTxnFirstOffset);
    for (const { producerId, currentTxnFirstOffset } of open)
      this.transactions.begun(producerId, currentTxnFirstOffset);
  }

  #isMirrored({ partitionLeaderEpoch }: BatchHeader): boolean {
    const { firstLocalEpoch } = this.mirrored;
    return firstLocalEpoch !== undefined && partitionLeaderEpoch < firstLocalEpoch;
  }

  #put(entry: ProducerEntry): void {
    this.#producers.delete(entry.producerId);
    this.#producers.set(entry.producerId, entry);
  }
}

/**
 * Adds a batch, and drops one if there are too many. The batches of the current leader do not displace the last five of
 * former leaders: a producer sends new batches to the new leader while it still waits for a former one, and later retries
 * those. Kafka has forgotten them by then, and the producer is stuck until `delivery.timeout.ms` (KAFKA-9199).
 */
function withNewest(
  earlier: readonly ProducerBatch[],
  newest: ProducerBatch,
  epochStartOffset: Offset,
): readonly ProducerBatch[] {
  const fifthLast = earlier.length - PRODUCER_BATCHES_MAX;
  const isOfThisLeader = fifthLast >= 0 && (earlier[fifthLast]?.lastOffset ?? NO_OFFSET) >= epochStartOffset;
  if (!isOfThisLeader && fifthLast < PRODUCER_BATCHES_MAX) return [...earlier, newest];
  const dropped = isOfThisLeader ? fifthLast : 0;
  // The result outlives the request, so it has no spare capacity.
  return earlier.map((batch, index) => (index < dropped ? batch : (earlier[index + 1] ?? newest)));
}

function of({ baseSequence, lastOffsetDelta, lastOffset, maxTimestamp }: BatchHeader): ProducerBatch {
  const lastSequence = addSequence(baseSequence, lastOffsetDelta);
  return { lastSequence, lastOffset, offsetDelta: lastOffsetDelta, timestamp: maxTimestamp };
}

function findDuplicate(entry: ProducerEntry, header: BatchHeader): ProducerBatch | undefined {
  const last = addSequence(header.baseSequence, header.lastOffsetDelta);
  const found = entry.batches.findLast(
    (batch) => batch.lastSequence === last && firstSequence(batch) === header.baseSequence,
  );
  if (found === undefined) return undefined;
  return (entry.batches.at(-1) ?? found).lastOffset - found.lastOffset < WRAP_DISTANCE ? found : undefined;
}
