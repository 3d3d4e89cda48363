import type { Offset, Uuid } from '@milena/model';
import { ReadChecksumsRequestSchema, ReadChecksumsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';

/** Request to a broker to check the part of a replica's log that starts at `from`, or at the log start offset. */
export interface ReadChecksumsRequest {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly from: Offset;
}

/** The identity of one intact batch, by which replicas are compared. */
export interface BatchChecksum {
  readonly baseOffset: Offset;
  readonly nextOffset: Offset;
  readonly leaderEpoch: number;
  /** Absent if compaction has rewritten the batch. */
  readonly crc?: number;
}

/** The committed batches and corrupt ranges of a replica in the offsets [from, upTo), all in one segment. */
export interface ReplicaChecksums {
  readonly from: Offset;
  readonly upTo: Offset;
  readonly highWatermark: Offset;
  readonly segmentBaseOffset: Offset;
  readonly bytes: number;
  /** Whether compaction may have removed batches from the log. */
  readonly isCompacted: boolean;
  readonly batches: readonly BatchChecksum[];
  readonly corruptRanges: readonly { readonly from: Offset; readonly upTo: Offset; readonly reason: string }[];
}

/** Checks a few megabytes of a replica on disk, and returns the checksums of the batches. */
export const readChecksumsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ReadChecksums',
  {
    schema: ReadChecksumsRequestSchema,
    toWire: ({ topicId, partition, from }: ReadChecksumsRequest) => ({ topicId, partition, startOffset: BigInt(from) }),
    fromWire: (message): ReadChecksumsRequest => ({
      topicId: uuidFromWire(message.topicId),
      partition: naturalFromWire(message.partition, 'partition'),
      from: offsetFromWire(message.startOffset),
    }),
  },
  {
    schema: ReadChecksumsResponseSchema,
    toWire: (part: ReplicaChecksums) => ({
      ...rangeToWire(part),
      highWatermark: BigInt(part.highWatermark),
      segmentBaseOffset: BigInt(part.segmentBaseOffset),
      checkedBytes: BigInt(part.bytes),
      compacted: part.isCompacted,
      batches: part.batches.map((batch) => ({
        ...batch,
        baseOffset: BigInt(batch.baseOffset),
        nextOffset: BigInt(batch.nextOffset),
      })),
      corruptRanges: part.corruptRanges.map((range) => ({ ...rangeToWire(range), reason: range.reason })),
    }),
    fromWire: (message): ReplicaChecksums => ({
      ...rangeFromWire(message),
      highWatermark: offsetFromWire(message.highWatermark),
      segmentBaseOffset: offsetFromWire(message.segmentBaseOffset),
      bytes: naturalFromWire(Number(message.checkedBytes), 'size'),
      isCompacted: message.compacted,
      batches: message.batches.map(({ baseOffset, nextOffset, leaderEpoch, crc }) => ({
        baseOffset: offsetFromWire(baseOffset),
        nextOffset: offsetFromWire(nextOffset),
        leaderEpoch,
        ...(crc !== undefined && { crc }),
      })),
      corruptRanges: message.corruptRanges.map((range) => ({ ...rangeFromWire(range), reason: range.reason })),
    }),
  },
);

/** Converts the offsets [from, upTo) to the wire format. */
export function rangeToWire({ from, upTo }: { readonly from: Offset; readonly upTo: Offset }) {
  return { startOffset: BigInt(from), endOffset: BigInt(upTo) };
}

/** Converts a range of offsets from the wire format. */
export function rangeFromWire({
  startOffset,
  endOffset,
}: {
  readonly startOffset: bigint;
  readonly endOffset: bigint;
}) {
  return { from: offsetFromWire(startOffset), upTo: offsetFromWire(endOffset) };
}
