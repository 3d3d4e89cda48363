import { BrokerCommitGroupOffsetsRequestSchema, BrokerCommitGroupOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { partitionOffsetFromWire, partitionOffsetToWire, type PartitionOffset } from './partition-offset';

/** Says where a group is to go on in a topic. */
export interface BrokerCommitGroupOffsetsRequest {
  readonly groupId: string;
  readonly topic: string;
  readonly offsets: readonly PartitionOffset[];
}

/** Commits offsets for a group without members; fails with NON_EMPTY_GROUP when it has some. */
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
