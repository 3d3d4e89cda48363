// KIP-950: a topic whose uploads stop, and whose tiering is then disabled.
import type { ReadAfterWriteBroker } from '../../kafka-protocol/read-after-write-broker.ts';
import { alter, awaitOffset, compareFetch, compareOffsets, topicWithSegments } from '../tiered-topic.ts';

/** Returns the topic, which has the offsets from 4 to 7 afterwards. */
export async function sendRequests(broker: ReadAfterWriteBroker) {
  // The local log retains one uploaded segment and the active one.
  const topic = await topicWithSegments(broker, 'disabling', { 'local.retention.bytes': '1000000' });
  await awaitOffset(broker, topic, 'tiered', 5);
  await awaitOffset(broker, topic, 'local', 4);

  const readOnly = { 'remote.log.copy.disable': 'true', 'local.retention.bytes': null };
  broker.record('stop the uploads', await alter(broker, topic, readOnly));
  await compareOffsets(broker, 'read-only', topic);
  await compareFetch(broker, 'read-only, fetch 0', topic, 0);

  const disabled = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
  broker.record('disable', await alter(broker, topic, { ...disabled, 'remote.log.copy.disable': null }));
  await awaitOffset(broker, topic, 'earliest', 4);
  await compareOffsets(broker, 'disabled', topic);
  for (const offset of [3, 4]) await compareFetch(broker, `disabled, fetch ${offset}`, topic, offset);
  return topic;
}
