import type { Offset } from '@milena/model';
import { BrokerListConfigsRequestSchema, BrokerListConfigsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { offsetFromWire } from '../wire-values';

interface ListConfigsRequest {
  /** Empty for the configs of the responding broker. */
  readonly groupId: string;
  /** The broker must first apply all metadata records below this offset. With 0 it responds immediately. */
  readonly metadataEnd: Offset;
}

interface ConfigValue {
  readonly name: string;
  /** Undefined if the config has no value or is sensitive. */
  readonly value?: string | undefined;
  /** Kafka's config source id. */
  readonly source: number;
}

/** A broker or group config with its effective value, as in DescribeConfigs. */
export interface BrokerConfigEntry extends ConfigValue {
  readonly readOnly: boolean;
  readonly sensitive: boolean;
  readonly documentation: string;
  readonly synonyms: readonly ConfigValue[];
}

const valueOf = ({ name, value, source }: ConfigValue) => ({ name, ...(value !== undefined && { value }), source });

function entryOf(entry: BrokerConfigEntry) {
  const { readOnly, sensitive, documentation, synonyms } = entry;
  return { ...valueOf(entry), readOnly, sensitive, documentation, synonyms: synonyms.map(valueOf) };
}

/** Lists the configs of a broker or of a group. */
export const listConfigsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListConfigs',
  {
    schema: BrokerListConfigsRequestSchema,
    toWire: ({ groupId, metadataEnd }: ListConfigsRequest) => ({ groupId, metadataEnd: BigInt(metadataEnd) }),
    fromWire: ({ groupId, metadataEnd }): ListConfigsRequest => ({ groupId, metadataEnd: offsetFromWire(metadataEnd) }),
  },
  {
    schema: BrokerListConfigsResponseSchema,
    toWire: (configs: readonly BrokerConfigEntry[]) => ({ configs: configs.map(entryOf) }),
    fromWire: ({ configs }): readonly BrokerConfigEntry[] => configs.map(entryOf),
  },
);
