import { responseResult, type KafkaClient } from '@milena/kafka-client';
import { describeConfigs } from '@milena/kafka-protocol';
import type { SourceConfig } from '@milena/mirror';
import { failure, inBatches, success, type Result } from '@milena/model';

export const TOPICS_PER_REQUEST = 200;
const TOPIC_RESOURCE_TYPE = 2;

type Configs = Result<readonly SourceConfig[]>;

/** Reads some configs of source topics, or with `null` all. Returns a function that gives those of one topic. */
export async function readSourceConfigs(
  client: KafkaClient,
  names: readonly string[],
  keys: readonly string[] | null,
): Promise<Result<(name: string) => Configs>> {
  const described = new Map<string, Configs>();
  const configurationKeys = keys && [...keys];
  for (const batch of inBatches(names, TOPICS_PER_REQUEST, () => 1)) {
    const resources = batch.map((resourceName) => ({
      resourceType: TOPIC_RESOURCE_TYPE,
      resourceName,
      configurationKeys,
    }));
    const response = await client.pool.requestAny(describeConfigs, { resources });
    if (!response.ok)
      return failure(response.error.code, `Cannot read the configs of the source: ${response.error.message}`);
    for (const result of response.value.results) {
      const checked = responseResult(result);
      if (checked.ok) described.set(result.resourceName, success(checked.value.configs));
      else {
        const { code, message } = checked.error;
        const denied = "the link's user needs DESCRIBE_CONFIGS on it in the source cluster";
        described.set(result.resourceName, failure(code, code === 'TOPIC_AUTHORIZATION_FAILED' ? denied : message));
      }
    }
  }
  return success(
    (name) => described.get(name) ?? failure('UNKNOWN_TOPIC_OR_PARTITION', 'the response lacks the topic'),
  );
}
