import { BrokerCommitGroupOffsetsRequestSchema, BrokerCommitGroupOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { partitionOffsetFromWire, partitionOffsetToWire, type PartitionOffset } from './partition-offset';

/** Request to commit offsets of one topic on behalf of a group. */
export interface BrokerCommitGroupOffsetsRequest {
  readonly groupId: string;
  readonly topic: string;
  readonly offsets: readonly PartitionOffset[];
}

/** Commits offsets on behalf of a group. Fails with NON_EMPTY_GROUP if the group has members. */
export const commitGroupOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/CommitGroupOffsets',
  {
    schema: BrokerCommitGroupOffsetsRequestSchema,
    toWire: ({ offsets, ...names }: BrokerCommitGroupOffsetsRequest) => ({
      ...names,
      offsets: offsets.map(partitionOffsetToWire),
    }),
    fromWire: ({ groupId, topic, offsets }): BrokerCommitGroupOffsetsRequest => ({
      groupId,
      topic,
      offsets: offsets.map(partitionOffsetFromWire),
    }),
  },
  { schema: BrokerCommitGroupOffsetsResponseSchema, toWire: (_response: object) => ({}), fromWire: (): object => ({}) },
);
