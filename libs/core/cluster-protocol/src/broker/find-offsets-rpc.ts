import { BrokerFindOffsetsRequestSchema, BrokerFindOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';
import { partitionOffsetFromWire, partitionOffsetToWire, type PartitionOffset } from './partition-offset';

/** Request to look up offsets by timestamp in partitions of a topic. */
export interface FindOffsetsRequest {
  readonly topic: string;
  readonly partitions: readonly number[];
  /** Timestamp to look up, in milliseconds since the Unix epoch. */
  readonly timestamp: number;
}

/**
 * For each partition, the offset of the first record at or after the timestamp, or the high watermark if there is none.
 */
export interface FindOffsetsResponse {
  readonly offsets: readonly PartitionOffset[];
}

/**
 * Looks up offsets by timestamp on the broker that leads the partitions. The first partition that fails makes the call
 * fail.
 */
export const findOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/FindOffsets',
  {
    schema: BrokerFindOffsetsRequestSchema,
    toWire: ({ topic, partitions, timestamp }: FindOffsetsRequest) => ({
      topic,
      partitions: [...partitions],
      timestamp: BigInt(timestamp),
    }),
    fromWire: ({ topic, partitions, timestamp }): FindOffsetsRequest => ({
      topic,
      partitions: partitions.map((each) => naturalFromWire(each, 'partition')),
      timestamp: naturalFromWire(Number(timestamp), 'timestamp'),
    }),
  },
  {
    schema: BrokerFindOffsetsResponseSchema,
    toWire: ({ offsets }: FindOffsetsResponse) => ({ offsets: offsets.map(partitionOffsetToWire) }),
    fromWire: ({ offsets }): FindOffsetsResponse => ({ offsets: offsets.map(partitionOffsetFromWire) }),
  },
);
