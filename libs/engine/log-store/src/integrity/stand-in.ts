import {
  addOffset,
  NO_EPOCH,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  ZERO_OFFSET,
  type Offset,
  type ProducerId,
} from '@milena/model';
import {
  emptyBatch,
  encodeBatch,
  encodeTransactionMarker,
  readBatchHeader,
  stampBatch,
  tryReadBatchHeader,
  verifyCrc,
  type NewBatch,
  type TransactionMarker,
} from '@milena/record-batch';
import { firstSequence, type ProducerBatch, type ProducerEntry } from '@milena/replication';
import type { LogState } from '../state/log-state';
import type { AbortedTransaction } from '../segments/transaction-index';
import type { CorruptRange } from '../segments/corrupt-range';
import type { SegmentReader } from './segment-reader';

const PRODUCER_ID_AT = 43;

/** The offsets [from, upTo). */
export interface OffsetRange {
  readonly from: Offset;
  readonly upTo: Offset;
}

/** What is known about the transactions that reach into lost offsets. */
export interface Outcomes {
  readonly aborted: readonly AbortedTransaction[];
  /** The producers that get a commit marker if their transaction is neither aborted nor still open. */
  readonly mayHaveCommitted: readonly ProducerId[];
}

/**
 * Encodes what takes the place of lost offsets, so that every replica derives the right producer state from the log:
 *
 * - the transaction markers that are known to be among them;
 * - an empty batch for each producer whose last batch is lost, which preserves its sequence number as compaction does;
 * - an empty batch at the last offset, so that readers and followers get past the gap even at the end of the log.
 *
 * `findOutcomes` is called unless a flipped bit explains the loss.
 */
export async function standInFor(
  reader: SegmentReader,
  { range, lost }: { readonly range: CorruptRange; readonly lost: OffsetRange },
  findOutcomes: () => Promise<Outcomes>,
): Promise<Buffer> {
  const { log } = reader;
  const stored = lost.from === range.from ? await markerSizedStart(reader, range) : undefined;
  const restored = stored && restoreMarker(stored);
  // The transaction index may be corrupt too, so it decides only what the marker itself cannot prove.
  if (restored !== undefined && range.bytes === restored.length && lost.upTo === lost.from + 1) {
    stampBatch(restored, { baseOffset: lost.from, partitionLeaderEpoch: log.epochs.epochAt(lost.from) });
    return restored;
  }
  const { aborted, mayHaveCommitted } = await findOutcomes();
  const markerOwner = stored && ownerOfCorruptMarker(log, stored);
  const batches = new Map<Offset, Buffer>();
  const taken = new Set<number>();
  const place = (at: Offset, batch: Buffer): void => {
    stampBatch(batch, { baseOffset: at, partitionLeaderEpoch: log.epochs.epochAt(at) });
    const offsets = Array.from({ length: readBatchHeader(batch).lastOffsetDelta + 1 }, (_, delta) => at + delta);
    // The producer state can have a corrupt base offset, which no CRC covers.
    if (offsets.some((each) => taken.has(each))) return;
    for (const each of offsets) taken.add(each);
    batches.set(at, batch);
  };
  // Without its abort marker, a consumer would skip the later, committed records of the producer too.
  for (const { producerId, lastOffset } of aborted) {
    if (lastOffset < lost.upTo) place(lastOffset, marker(log, producerId as ProducerId, 'abort'));
  }
  for (const producer of log.producers.entries()) {
    const last = producer.batches.at(-1);
    if (last === undefined || last.lastOffset >= lost.upTo || last.lastOffset - last.offsetDelta < lost.from) continue;
    place(addOffset(last.lastOffset, -last.offsetDelta), emptyBatchOf(producer, last));
  }
  const ended = mayHaveCommitted.filter((id) => !isOpenAt(log.producers.entry(id), lost.from));
  let free = lost.from;
  for (const id of new Set(markerOwner === undefined ? ended : [markerOwner, ...ended])) {
    while (taken.has(free)) free = addOffset(free, 1);
    const isAborted = aborted.some(({ producerId, firstOffset }) => producerId === id && firstOffset < lost.from);
    if (!isAborted && free < lost.upTo) place(free, marker(log, id, 'commit'));
  }
  const lastOffset = addOffset(lost.upTo, -1);
  if (!taken.has(lastOffset)) place(lastOffset, encodeEmptyBatch(1, {}));
  return Buffer.concat([...batches].sort(([left], [right]) => left - right).map(([, batch]) => batch));
}

function isOpenAt(producer: ProducerEntry | undefined, at: Offset): boolean {
  return producer !== undefined && producer.currentTxnFirstOffset >= 0 && producer.currentTxnFirstOffset <= at;
}

/** Reads as many bytes of a corrupt range as a transaction marker has, if there are that many. */
async function markerSizedStart(reader: SegmentReader, { position, bytes }: CorruptRange): Promise<Buffer | undefined> {
  const markerBytes = marker(reader.log, NO_PRODUCER_ID, 'commit').length;
  return bytes < markerBytes ? undefined : reader.bytes(position, markerBytes);
}

/** Returns the transaction marker that differs from `stored` in one bit, if there is one. Its CRC proves the result. */
function restoreMarker(stored: Buffer): Buffer | undefined {
  for (let bit = 0; bit < stored.length * 8; bit += 1) {
    const probe = Buffer.from(stored);
    probe.writeUInt8(probe.readUInt8(bit >> 3) ^ (1 << (bit % 8)), bit >> 3);
    const header = tryReadBatchHeader(probe);
    if (header?.isControl === true && header.sizeInBytes === probe.length && verifyCrc(probe)) return probe;
  }
  return undefined;
}

/**
 * Returns the producer whose transaction marker a corrupt range begins with, if the header shows that. A start that has
 * skipped the marker leaves the transaction open in the producer state. The control bit proves nothing, because one
 * flip sets it, but no data batch has both the size of a marker and no sequence number.
 */
function ownerOfCorruptMarker(log: LogState, stored: Buffer): ProducerId | undefined {
  const header = tryReadBatchHeader(stored);
  if (header?.sizeInBytes !== stored.length || header.baseSequence !== -1) return undefined;
  // If the producer id is what is corrupt, it may name another producer, whose transaction really is open.
  const probe = Buffer.from(stored);
  for (const { producerId } of log.producers.entries()) {
    probe.writeBigInt64BE(BigInt(producerId), PRODUCER_ID_AT);
    if (verifyCrc(probe)) return producerId;
  }
  return log.producers.entry(header.producerId)?.producerId;
}

function marker({ producers }: LogState, producerId: ProducerId, outcome: TransactionMarker['outcome']): Buffer {
  const producer = producers.entry(producerId);
  return encodeTransactionMarker({
    outcome,
    producerId,
    producerEpoch: producer?.epoch ?? 0,
    coordinatorEpoch: producer?.coordinatorEpoch ?? 0,
    timestamp: NO_TIMESTAMP,
  });
}

function emptyBatchOf(producer: ProducerEntry, batch: ProducerBatch): Buffer {
  return encodeEmptyBatch(batch.offsetDelta + 1, {
    producerId: producer.producerId,
    producerEpoch: producer.epoch,
    baseSequence: firstSequence(batch),
    timestamp: batch.timestamp,
    isTransactional: isOpenAt(producer, batch.lastOffset),
  });
}

/** Encodes a batch that spans `offsets` offsets and has no records. */
function encodeEmptyBatch(offsets: number, fields: Partial<NewBatch>): Buffer {
  const records = Array.from({ length: offsets }, () => ({ value: null }));
  const batch = encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    timestamp: NO_TIMESTAMP,
    records,
    ...fields,
  });
  return emptyBatch(batch, readBatchHeader(batch));
}
