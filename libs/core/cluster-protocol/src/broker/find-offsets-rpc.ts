import { BrokerFindOffsetsRequestSchema, BrokerFindOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { partitionOffsetFromWire, partitionOffsetToWire, type PartitionOffset } from './partition-offset';

/** Asks where partitions of a topic stood at a time. */
export interface FindOffsetsRequest {
  readonly topic: string;
  readonly partitions: readonly number[];
  /** Milliseconds since 1970. */
  readonly timestamp: number;
}

/** Of each partition, the first record of that time or later; the high watermark where there is none. */
export interface FindOffsetsResponse {
  readonly offsets: readonly PartitionOffset[];
}

/** Asks the leader of all those partitions; fails as a whole with the error of the first that has one. */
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
