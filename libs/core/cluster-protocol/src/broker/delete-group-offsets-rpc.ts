import { BrokerDeleteGroupOffsetsRequestSchema, BrokerDeleteGroupOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';

/** Asks that offsets of a group in a topic be forgotten. */
export interface BrokerDeleteGroupOffsetsRequest {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Fails with GROUP_ID_NOT_FOUND, or GROUP_SUBSCRIBED_TO_TOPIC while members read the topic (KIP-496). */
export const deleteGroupOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/DeleteGroupOffsets',
  {
    schema: BrokerDeleteGroupOffsetsRequestSchema,
    toWire: ({ partitions, ...names }: BrokerDeleteGroupOffsetsRequest) => ({ ...names, partitions: [...partitions] }),
    fromWire: ({ groupId, topic, partitions }): BrokerDeleteGroupOffsetsRequest => ({
      groupId,
      topic,
      partitions: partitions.map((each) => naturalFromWire(each, 'partition')),
    }),
  },
  { schema: BrokerDeleteGroupOffsetsResponseSchema, toWire: (_response: object) => ({}), fromWire: (): object => ({}) },
);
