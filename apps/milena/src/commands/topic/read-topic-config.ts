import type { KafkaClient } from '@milena/cli-runtime/kafka';
import { describeConfigs } from '@milena/kafka-protocol';
import { configResourceTypeOnWire } from '@milena/metadata';

/** A broker limits the elements of a request. */
const TOPICS_PER_REQUEST = 1_000;

/** Returns the effective value of one config by topic name. A topic whose configs cannot be read has none. */
export async function readTopicConfig(
  client: KafkaClient,
  names: readonly string[],
  key: string,
): Promise<ReadonlyMap<string, string | null | undefined>> {
  const resourceType = configResourceTypeOnWire.toWire('TOPIC');
  const values = new Map<string, string | null | undefined>();
  for (let first = 0; first < names.length; first += TOPICS_PER_REQUEST) {
    const resources = names
      .slice(first, first + TOPICS_PER_REQUEST)
      .map((resourceName) => ({ resourceType, resourceName, configurationKeys: [key] }));
    const { results } = await client.request(describeConfigs, { resources });
    for (const { resourceName, configs } of results) values.set(resourceName, configs[0]?.value);
  }
  return values;
}
