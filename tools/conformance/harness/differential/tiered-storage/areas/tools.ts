// Kafka's own tools create, describe and query a tiered topic.
import { kafkaTool, type KafkaToolName } from '../../../clients/kafka-tools.ts';
import type { ReadAfterWriteBroker } from '../../kafka-protocol/read-after-write-broker.ts';
import { appendSegment, awaitOffset } from '../tiered-topic.ts';

export async function sendRequests(broker: ReadAfterWriteBroker) {
  const topic = broker.named('tools');
  const compare = async (title: string, tool: KafkaToolName, ...args: string[]) =>
    broker.record(title, await kafkaTool(tool, broker.address, '--topic', topic, ...args));
  const configs = ['remote.storage.enable=true', 'segment.bytes=1048576'].flatMap((entry) => ['--config', entry]);
  await compare('create', 'kafka-topics', '--create', ...configs);
  await compare('alter', 'kafka-configs', '--alter', '--add-config', 'local.retention.bytes=1');
  await compare('describe', 'kafka-configs', '--describe');
  for (const seconds of [0, 10, 20]) await appendSegment(broker, topic, seconds);
  await awaitOffset(broker, topic, 'local', 4);
  for (const time of ['earliest', 'earliest-local', 'latest-tiered', 'earliest-pending-upload'])
    await compare(time, 'kafka-get-offsets', '--time', time);
}
