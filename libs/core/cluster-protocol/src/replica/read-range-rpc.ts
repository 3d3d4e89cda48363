import type { Offset, Uuid } from '@milena/model';
import { ReplicaService } from '@milena/proto/replica/replica';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';

interface ReadRangeRequest {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly from: Offset;
  readonly upTo: Offset;
  /** If false, the replica returns nothing at or above its high watermark. */
  readonly readsToLogEnd: boolean;
}

interface ReadRangeResponse {
  readonly records: Buffer;
  readonly nextOffset: Offset;
  readonly firstDirtyOffset: Offset;
  readonly corruptUpTo: Offset | undefined;
}

/** Reads the first verified batches in [from, upTo) from any replica, to repair a corrupt range. */
export const readRangeRpc = defineRpc(
  ReplicaService.method.readRange,
  {
    toWire: ({ topicId, partition, from, upTo, readsToLogEnd }: ReadRangeRequest) => ({
      topicId,
      partition,
      fromOffset: BigInt(from),
      endOffset: BigInt(upTo),
      readsToLogEnd,
    }),
    fromWire: ({ topicId, partition, fromOffset, endOffset, readsToLogEnd }): ReadRangeRequest => ({
      topicId: uuidFromWire(topicId),
      partition: naturalFromWire(partition, 'partition'),
      from: offsetFromWire(fromOffset),
      upTo: offsetFromWire(endOffset),
      readsToLogEnd,
    }),
  },
  {
    toWire: ({ records, nextOffset, firstDirtyOffset, corruptUpTo }: ReadRangeResponse) => ({
      records,
      nextOffset: BigInt(nextOffset),
      firstDirtyOffset: BigInt(firstDirtyOffset),
      ...(corruptUpTo !== undefined && { corruptEndOffset: BigInt(corruptUpTo) }),
    }),
    fromWire: ({ records, nextOffset, firstDirtyOffset, corruptEndOffset }): ReadRangeResponse => ({
      records: Buffer.from(records),
      nextOffset: offsetFromWire(nextOffset),
      firstDirtyOffset: offsetFromWire(firstDirtyOffset),
      corruptUpTo: corruptEndOffset === undefined ? undefined : offsetFromWire(corruptEndOffset),
    }),
  },
);
