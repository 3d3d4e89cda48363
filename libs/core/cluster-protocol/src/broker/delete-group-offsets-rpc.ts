import { BrokerDeleteGroupOffsetsRequestSchema, BrokerDeleteGroupOffsetsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';

/** Request to delete a group's committed offsets for a topic. */
export interface BrokerDeleteGroupOffsetsRequest {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly number[];
}

/**
 * Deletes committed offsets (KIP-496). Fails with GROUP_ID_NOT_FOUND, or with GROUP_SUBSCRIBED_TO_TOPIC if a member
 * subscribes to the topic.
 */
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
