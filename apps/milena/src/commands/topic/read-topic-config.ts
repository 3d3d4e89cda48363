import type { KafkaClient } from '@milena/cli-runtime/kafka';
import { describeConfigs, metadata } from '@milena/kafka-protocol';
import { ACL_CODES, configResourceTypeOnWire } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';

/** A broker limits the elements of a request. */
const TOPICS_PER_REQUEST = 1_000;

/**
 * Returns the effective value of one config by topic name. A topic whose configs cannot be read has none. Makes no request
 * that would be denied, which the broker would audit.
 */
export async function readTopicConfig(
  client: KafkaClient,
  names: readonly string[],
  key: string,
): Promise<ReadonlyMap<string, string | null | undefined>> {
  const resourceType = configResourceTypeOnWire.toWire('TOPIC');
  const values = new Map<string, string | null | undefined>();
  for (let first = 0; first < names.length; first += TOPICS_PER_REQUEST) {
    const { topics } = await client.request(metadata, {
      topics: names.slice(first, first + TOPICS_PER_REQUEST).map((name) => ({ name, topicId: ZERO_UUID })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    });
    const resources = topics
      .filter(({ topicAuthorizedOperations: bits }) => (bits & (1 << ACL_CODES.operation.DESCRIBE_CONFIGS)) !== 0)
      .map(({ name }) => ({ resourceType, resourceName: name ?? '', configurationKeys: [key] }));
    const { results } = await client.request(describeConfigs, { resources });
    for (const { resourceName, configs } of results) values.set(resourceName, configs[0]?.value);
  }
  return values;
}
