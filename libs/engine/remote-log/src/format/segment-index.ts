import type { ByteReader } from '@milena/bytes';
import { decodeProducerSnapshot, encodeProducerSnapshot, type AbortedTransaction } from '@milena/log-store';
import { NO_OFFSET, ZERO_OFFSET, type Offset } from '@milena/model';
import { MIRROR_COORDINATOR_EPOCH, type EpochEntry } from '@milena/replication';
import type { RemoteResult } from '../remote-result';
import {
  check,
  checksumOf,
  decodeObject,
  encodeObject,
  readAtLeast,
  readList,
  readOffset,
  readText,
  writeList,
  writeText,
} from './envelope';
import type { RemoteSegment } from './manifest';
import { objectKey, type RemotePartition } from './object-keys';

/** A part of a `.log` object that consists of complete batches: the unit that is downloaded, verified and cached. */
export interface Chunk {
  /** The chunk holds every batch of the offsets [baseOffset, endOffset). */
  readonly baseOffset: Offset;
  readonly endOffset: Offset;
  /** Where the chunk lies in the object, in bytes. */
  readonly position: number;
  readonly length: number;
  /** The largest timestamp of the chunk, or -1. */
  readonly maxTimestamp: number;
  /** The CRC-32C of the chunk's bytes. Unlike the CRC of a batch, it covers offsets and leader epochs. */
  readonly crc: number;
}

/** The content of the object `NAME.index`: what is needed to read a remote segment, or to continue the log after it. */
export interface SegmentIndex {
  /** The chunks, which cover the segment without a gap. */
  readonly chunks: readonly Chunk[];
  /** Every aborted transaction that overlaps the segment, in the order of the markers, which may be in later segments. */
  readonly abortedTransactions: readonly AbortedTransaction[];
  /** The leader epochs from the log start offset to the end of the segment. */
  readonly epochs: readonly EpochEntry[];
  /** The producer state at the end of the segment, in the format of Kafka's `.snapshot` file. */
  readonly producerSnapshot: Buffer;
}

/** What an index states about its segment, so that a lost manifest can be rebuilt. */
export interface SegmentSummary extends Pick<
  RemoteSegment,
  'baseOffset' | 'minTimestamp' | 'retentionTimestamp' | 'lastEpoch'
> {
  /** The name of the segment that was the last of the remote log when this one was written; empty if there was none. */
  readonly previous: string;
}

/** A segment as its own index describes it. */
export type LinkedSegment = RemoteSegment & Pick<SegmentSummary, 'previous'>;

/** Returns the entry of a manifest for the segment whose index is `encoded`. */
export function linkedSegment(
  name: string,
  index: Pick<SegmentIndex, 'chunks'> & SegmentSummary,
  encoded: Buffer,
): LinkedSegment {
  const { chunks, baseOffset, minTimestamp, retentionTimestamp, lastEpoch, previous } = index;
  return {
    name,
    baseOffset,
    endOffset: chunks.at(-1)?.endOffset ?? baseOffset,
    sizeBytes: chunks.reduce((sum, { length }) => sum + length, 0),
    minTimestamp,
    maxTimestamp: chunks.reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1),
    retentionTimestamp,
    lastEpoch,
    indexBytes: encoded.length,
    indexCrc: checksumOf(encoded),
    previous,
  };
}

/** Encodes the object `NAME.index`. */
export function encodeIndex(partition: RemotePartition, name: string, index: SegmentIndex & SegmentSummary): Buffer {
  return encodeObject(objectKey(partition, name, 'index'), (writer) => {
    writeList(writer, index.chunks, (chunk) => {
      writer.varlong(chunk.endOffset);
      writer.varlong(chunk.length);
      writer.varlong(chunk.maxTimestamp);
      writer.uint32(chunk.crc);
    });
    writeList(writer, index.abortedTransactions, (aborted) => {
      writer.varlong(aborted.producerId);
      writer.varlong(aborted.firstOffset);
      writer.varlong(aborted.lastOffset);
      writer.varlong(aborted.lastStableOffset);
    });
    writeList(writer, index.epochs, ({ epoch, startOffset }) => {
      writer.varlong(epoch);
      writer.varlong(startOffset);
    });
    writer.unsignedVarint(index.producerSnapshot.length);
    writer.bytes(index.producerSnapshot);
    writer.varlong(index.baseOffset);
    writer.varlong(index.minTimestamp);
    writer.varlong(index.retentionTimestamp);
    writer.varlong(index.lastEpoch);
    writeText(writer, index.previous);
  });
}

/** Decodes the untrusted bytes of the index of `segment`, and checks them against what the manifest states. */
export function decodeIndex(
  partition: RemotePartition,
  segment: RemoteSegment,
  bytes: Buffer,
): RemoteResult<SegmentIndex> {
  return decodeObject(objectKey(partition, segment.name, 'index'), bytes, (reader) => {
    check(checksumOf(bytes) === segment.indexCrc, 'it has another checksum than its manifest states');
    const { index } = readBody(reader, segment.baseOffset);
    const last = index.chunks.at(-1);
    const isCovered = last?.endOffset === segment.endOffset && last.position + last.length === segment.sizeBytes;
    check(isCovered, 'its chunks do not cover the segment');
    return index;
  });
}

/** Decodes the untrusted bytes of the index `name` without a manifest. An index without a summary counts as corrupt. */
export function decodeLinkedSegment(
  partition: RemotePartition,
  name: string,
  bytes: Buffer,
): RemoteResult<LinkedSegment> {
  return decodeObject(objectKey(partition, name, 'index'), bytes, (reader) => {
    const { index, summary } = readBody(reader, ZERO_OFFSET);
    check(summary !== undefined, 'it does not describe its segment');
    check(summary.baseOffset < (index.chunks[0]?.endOffset ?? 0), 'its segment has no offsets');
    return linkedSegment(name, { ...index, ...summary }, bytes);
  });
}

/**
 * Encodes the untrusted bytes of an index of `source` again for `partition`, without the producer state. Only the open
 * transactions stay, and their markers remove their producers too.
 */
export function encodeWithoutProducers(
  { source, partition }: { readonly source: RemotePartition; readonly partition: RemotePartition },
  segment: RemoteSegment,
  bytes: Buffer,
): RemoteResult<Buffer> {
  return decodeObject(objectKey(source, segment.name, 'index'), bytes, (reader) => {
    const { index, summary } = readBody(reader, segment.baseOffset);
    const producers = decodeProducerSnapshot(index.producerSnapshot)
      .filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset !== NO_OFFSET)
      .map((entry) => ({ ...entry, batches: [], coordinatorEpoch: MIRROR_COORDINATOR_EPOCH }));
    const producerSnapshot = encodeProducerSnapshot(producers);
    return encodeIndex(partition, segment.name, { ...segment, previous: '', ...summary, ...index, producerSnapshot });
  });
}

function readBody(
  reader: ByteReader,
  baseOffset: Offset,
): { index: SegmentIndex; summary: SegmentSummary | undefined } {
  const index = {
    chunks: readChunks(reader, baseOffset),
    abortedTransactions: readList(reader, () => ({
      producerId: readAtLeast(reader, 0),
      firstOffset: readOffset(reader),
      lastOffset: readOffset(reader),
      lastStableOffset: readOffset(reader),
    })),
    epochs: readList(reader, () => ({ epoch: readAtLeast(reader, 0), startOffset: readOffset(reader) })),
    // A copy, so that a cached index does not retain the bytes of the whole object.
    producerSnapshot: Buffer.from(reader.bytes(reader.unsignedVarint())),
  };
  if (reader.remaining === 0) return { index, summary: undefined };
  const summary = {
    baseOffset: readOffset(reader),
    minTimestamp: readAtLeast(reader, -1),
    retentionTimestamp: readAtLeast(reader, -1),
    lastEpoch: readAtLeast(reader, -1),
    previous: readText(reader),
  };
  return { index, summary };
}

function readChunks(reader: ByteReader, firstOffset: Offset): Chunk[] {
  let baseOffset = firstOffset;
  let position = 0;
  return readList(reader, () => {
    const chunk = {
      baseOffset,
      endOffset: readAtLeast(reader, baseOffset + 1) as Offset,
      position,
      length: readAtLeast(reader, 1),
      maxTimestamp: readAtLeast(reader, -1),
      crc: reader.uint32(),
    };
    baseOffset = chunk.endOffset;
    position += chunk.length;
    return chunk;
  });
}
