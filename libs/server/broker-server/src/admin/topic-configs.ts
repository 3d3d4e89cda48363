import { serverConfigLayers } from '@milena/broker-lifecycle';
import type { Plain } from '@milena/cluster-protocol';
import { CONFIG_SOURCES, describeTopicConfigEntries } from '@milena/config-schema';
import type { BrokerContext } from '@milena/kafka-apis';
import { failure, success, type Result } from '@milena/model';
import type { ListTopicConfigsResponse } from '@milena/proto/broker/broker_admin';

/** Returns every config of a topic with its effective value on this broker, sorted by key. */
export function topicConfigs(
  { image, config }: Pick<BrokerContext, 'image' | 'config'>,
  topic: string,
): Result<Plain<ListTopicConfigsResponse>> {
  const newest = image();
  if (newest.topicByName(topic) === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `Topic '${topic}' does not exist.`);
  const own = newest.config({ type: 'TOPIC', name: topic });
  const lines = describeTopicConfigEntries(own, serverConfigLayers(newest, config));
  const configs = lines.map(({ name, value, source }) => ({ key: name, value, source: CONFIG_SOURCES[source] }));
  return success({ configs: configs.sort((left, right) => (left.key < right.key ? -1 : 1)) });
}
