import { ByteReader, ByteWriter, crc32c, MalformedInput, UnsupportedFormat } from '@milena/bytes';
import { NO_OFFSET, type Offset, type ProducerId, type TimestampMs } from '@milena/model';
import type { ProducerBatch, ProducerEntry } from '@milena/replication';

const VERSION = 1;
const CRC_POSITION = 2;
const ENTRIES_POSITION = 6;
const FIRST_ENTRY_POSITION = 10;
const ENTRY_BYTES = 46;
const NOTHING = -1;

/**
 * Encodes a producer snapshot file in Kafka's format: int16 version, uint32 CRC-32C of the rest, int32 count, then the
 * entries. An entry describes one batch.
 *
 * Kafka writes only the last batch of each producer. After a restart it therefore rejects the retry of an earlier batch
 * that was in flight, and the producer writes that batch again in a new epoch. This writes all retained batches, oldest
 * first. Kafka can load the result, because it lets the last entry of a producer replace the others.
 */
export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>): Buffer {
  const producers = [...entries];
  const count = producers.reduce((sum, { batches }) => sum + Math.max(1, batches.length), 0);
  // A roll encodes the snapshot on the event loop, so the writer must not grow.
  const writer = new ByteWriter(FIRST_ENTRY_POSITION + count * ENTRY_BYTES);
  writer.int16(VERSION);
  writer.int32(0); // the CRC
  writer.int32(count);
  const writeEntry = (producer: ProducerEntry, batch: ProducerBatch | undefined, timestamp: number): void => {
    writer.int64(producer.producerId);
    writer.int16(producer.epoch);
    writer.int32(batch?.lastSequence ?? NOTHING);
    writer.int64(batch?.lastOffset ?? NOTHING);
    writer.int32(batch?.offsetDelta ?? 0);
    writer.int64(timestamp);
    writer.int32(producer.coordinatorEpoch);
    writer.int64(producer.currentTxnFirstOffset);
  };
  for (const producer of producers) {
    const { batches, lastTimestamp } = producer;
    // Kafka skips expired entries, so an earlier entry must not outlive the last one.
    for (const batch of batches.slice(0, -1)) writeEntry(producer, batch, Math.min(batch.timestamp, lastTimestamp));
    writeEntry(producer, batches.at(-1), lastTimestamp);
  }
  const bytes = writer.finish();
  bytes.writeUInt32BE(crc32c(bytes.subarray(ENTRIES_POSITION)), CRC_POSITION);
  return bytes;
}

/** Decodes a producer snapshot file. Throws MalformedInput if the version, CRC or length is wrong. */
export function decodeProducerSnapshot(bytes: Buffer): readonly ProducerEntry[] {
  const reader = new ByteReader(bytes);
  const version = reader.int16();
  if (version !== VERSION) throw new UnsupportedFormat(`unsupported producer snapshot version ${version}`);
  const crc = reader.uint32();
  if (crc !== crc32c(bytes.subarray(ENTRIES_POSITION)))
    throw new MalformedInput('producer snapshot failed its CRC check');
  const count = reader.int32();
  if (count < 0 || count * ENTRY_BYTES !== reader.remaining)
    throw new MalformedInput('producer snapshot length does not match its entry count');
  const entries: ProducerEntry[] = [];
  for (let index = 0; index < count; index += 1) {
    const producerId = reader.int64() as ProducerId;
    const epoch = reader.int16();
    const lastSequence = reader.int32();
    const lastOffset = reader.int64() as Offset;
    const offsetDelta = reader.int32();
    const lastTimestamp = reader.int64Clamped() as TimestampMs;
    const batches =
      lastOffset === NO_OFFSET ? [] : [{ lastSequence, lastOffset, offsetDelta, timestamp: lastTimestamp }];
    const coordinatorEpoch = reader.int32();
    const currentTxnFirstOffset = reader.int64() as Offset;
    if (entries.at(-1)?.producerId === producerId) batches.unshift(...(entries.pop()?.batches ?? []));
    entries.push({ producerId, epoch, batches, lastTimestamp, coordinatorEpoch, currentTxnFirstOffset });
  }
  return entries;
}
