import type { Int64, TopicPartition } from '@milena/model';
import { BrokerListGroupOffsetsRequestSchema, BrokerListGroupOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { naturalFromWire, naturalOrNoneFromWire, offsetFromWire } from '../wire-values';
import { afterFromWire, afterToWire, partitionFromWire, partitionToWire } from './partition-key';

/** Request for one page of a group's committed offsets. */
export interface BrokerListGroupOffsetsRequest {
  readonly groupId: string;
  /** Returns only partitions that sort after this one; unset for the first page. */
  readonly after?: TopicPartition;
  readonly limit: number;
}

/** A committed offset. */
export interface BrokerGroupOffset {
  readonly topicPartition: TopicPartition;
  /** The next offset to consume. A client may have committed any value from 0 to 2^63 - 1. */
  readonly offset: Int64;
  /** Leader epoch of the last consumed record; NO_EPOCH if the client did not commit one. */
  readonly leaderEpoch: number;
  readonly metadata: string;
}

/** One page of a group's committed offsets, sorted by topic and partition. */
export interface BrokerListGroupOffsetsResponse {
  readonly offsets: readonly BrokerGroupOffset[];
}

/** Lists a group's committed offsets. Fails with GROUP_ID_NOT_FOUND if the group does not exist. */
export const listGroupOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListGroupOffsets',
  {
    schema: BrokerListGroupOffsetsRequestSchema,
    toWire: ({ groupId, after, limit }: BrokerListGroupOffsetsRequest) => ({ groupId, ...afterToWire(after), limit }),
    fromWire: ({ groupId, after, limit }): BrokerListGroupOffsetsRequest => ({
      groupId,
      ...afterFromWire(after),
      limit: naturalFromWire(limit, 'limit'),
    }),
  },
  {
    schema: BrokerListGroupOffsetsResponseSchema,
    toWire: ({ offsets }: BrokerListGroupOffsetsResponse) => ({
      offsets: offsets.map(({ topicPartition, offset, leaderEpoch, metadata }) => ({
        partition: partitionToWire(topicPartition),
        offset: BigInt(offset),
        leaderEpoch,
        metadata,
      })),
    }),
    fromWire: ({ offsets }): BrokerListGroupOffsetsResponse => ({
      offsets: offsets.map(({ partition, offset, leaderEpoch, metadata }) => ({
        topicPartition: partitionFromWire(partition),
        offset: offset > Number.MAX_SAFE_INTEGER ? offset : offsetFromWire(offset),
        leaderEpoch: naturalOrNoneFromWire(leaderEpoch, 'leader epoch'),
        metadata,
      })),
    }),
  },
);
