import { GetTopicSizesRequestSchema, GetTopicSizesResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** The size of one topic's replicas on one broker. */
export interface BrokerTopicSize {
  readonly topic: string;
  readonly replicaBytes: number;
  /** Total size of the replicas that lead their partition. */
  readonly leaderBytes: number;
  readonly leaderCount: number;
}

/** Returns the size of the given topics on a broker. An empty list requests all topics. */
export const getTopicSizesRpc = defineRpc(
  'broker.v1.BrokerAdminService/GetTopicSizes',
  {
    schema: GetTopicSizesRequestSchema,
    toWire: (topics: readonly string[]) => ({ topics: [...topics] }),
    fromWire: ({ topics }): readonly string[] => topics,
  },
  {
    schema: GetTopicSizesResponseSchema,
    toWire: (sizes: readonly BrokerTopicSize[]) => ({
      topics: sizes.map((size) => ({
        ...size,
        replicaBytes: BigInt(size.replicaBytes),
        leaderBytes: BigInt(size.leaderBytes),
      })),
    }),
    fromWire: ({ topics }): readonly BrokerTopicSize[] =>
      topics.map(({ topic, replicaBytes, leaderBytes, leaderCount }) => ({
        topic,
        replicaBytes: Number(replicaBytes),
        leaderBytes: Number(leaderBytes),
        leaderCount,
      })),
  },
);
