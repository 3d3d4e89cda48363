import type { ByteReader } from '@milena/bytes';
import type { AbortedTransaction } from '@milena/log-store';
import type { Offset } from '@milena/model';
import type { EpochEntry } from '@milena/replication';
import type { RemoteResult } from '../remote-result';
import {
  check,
  checksumOf,
  decodeObject,
  encodeObject,
  readAtLeast,
  readList,
  readOffset,
  writeList,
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

/** Encodes the object `NAME.index`. */
export function encodeIndex(partition: RemotePartition, name: string, index: SegmentIndex): Buffer {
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
    return {
      chunks: readChunks(reader, segment),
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
  });
}

function readChunks(reader: ByteReader, segment: RemoteSegment): Chunk[] {
  let { baseOffset } = segment;
  let position = 0;
  const chunks = readList(reader, () => {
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
  check(baseOffset === segment.endOffset && position === segment.sizeBytes, 'its chunks do not cover the segment');
  return chunks;
}
