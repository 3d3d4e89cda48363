import { BrokerListTopicConfigsRequestSchema, BrokerListTopicConfigsResponseSchema } from '@milena/proto';
import type { Offset } from '@milena/model';
import { defineRpc } from '../old-rpc';
import { offsetFromWire } from '../wire-values';

/** Request to a broker for the effective configs of a topic. */
export interface BrokerListTopicConfigsRequest {
  readonly topic: string;
  /** The broker must first apply all metadata records below this offset. With 0 it responds immediately. */
  readonly metadataEnd: Offset;
}

/** A topic config with its effective value on a broker. */
export interface BrokerTopicConfig {
  readonly key: string;
  /** The effective value; undefined if it is null. */
  readonly value: string | undefined;
  /**
   * Kafka's config source id: 1 topic, 2 dynamic broker, 3 dynamic cluster-wide default, 4 static broker, 5 default.
   */
  readonly source: number;
}

/** All configs of a topic with their effective values. */
export interface BrokerListTopicConfigsResponse {
  readonly configs: readonly BrokerTopicConfig[];
}

/** Lists the configs of a topic. Fails with UNKNOWN_TOPIC_OR_PARTITION if the broker does not know the topic. */
export const listTopicConfigsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListTopicConfigs',
  {
    schema: BrokerListTopicConfigsRequestSchema,
    toWire: ({ topic, metadataEnd }: BrokerListTopicConfigsRequest) => ({ topic, metadataEnd: BigInt(metadataEnd) }),
    fromWire: ({ topic, metadataEnd }): BrokerListTopicConfigsRequest => ({
      topic,
      metadataEnd: offsetFromWire(metadataEnd),
    }),
  },
  {
    schema: BrokerListTopicConfigsResponseSchema,
    toWire: ({ configs }: BrokerListTopicConfigsResponse) => ({
      configs: configs.map(({ key, value, source }) => ({ key, ...(value === undefined ? {} : { value }), source })),
    }),
    fromWire: ({ configs }): BrokerListTopicConfigsResponse => ({
      configs: configs.map(({ key, value, source }) => ({ key, value, source })),
    }),
  },
);
