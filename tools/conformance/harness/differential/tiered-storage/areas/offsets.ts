// Offsets, records and sizes of a partition whose closed segments are only in the store, before and after DeleteRecords.
import type { ReadAfterWriteBroker } from '../../kafka-protocol/read-after-write-broker.ts';
import { newTopic } from '../../kafka-protocol/topics.ts';
import {
  awaitOffset,
  compareFetch,
  compareOffsets,
  listOffset,
  SPECIAL,
  TIERED,
  timeAt,
  topicWithSegments,
} from '../tiered-topic.ts';

async function compareTimes(broker: ReadAfterWriteBroker, title: string, topic: string) {
  for (const seconds of [-5, 0, 0.5, 5, 11, 35, 40.5, 50])
    broker.record(`${title}, at ${seconds} s`, await listOffset(broker, topic, timeAt(broker, seconds)));
}

function deleteBefore(broker: ReadAfterWriteBroker, topic: string, Offset: number) {
  const Topics = [{ Topic: topic, Partitions: [{ Partition: 0, Offset }] }];
  return broker.compare(`delete before ${Offset}`, 'DeleteRecords', 2, { TimeoutMillis: 5000, Topics });
}

export async function sendRequests(broker: ReadAfterWriteBroker) {
  const { topic: empty } = await newTopic(broker, 'empty', { configs: TIERED });
  // The largest timestamp is in a remote segment.
  const topic = await topicWithSegments(broker, 'offsets', { 'local.retention.bytes': '1' }, [0, 10, 40, 20, 30]);
  await awaitOffset(broker, topic, 'local', 8);
  await compareOffsets(broker, 'empty', empty);
  await compareOffsets(broker, 'tiered', topic);
  await compareTimes(broker, 'tiered', topic);
  for (const [name, version] of [
    ['local', 7],
    ['tiered', 8],
    ['pending', 10],
  ] as const)
    broker.record(`${name} in version ${version}`, await listOffset(broker, topic, SPECIAL[name], version));
  for (const offset of [0, 3, 7, 8, 11]) await compareFetch(broker, `fetch ${offset}`, topic, offset);
  await broker.compare('log dirs', 'DescribeLogDirs', 4, { Topics: [{ Topic: topic, Partitions: [0] }] });

  await deleteBefore(broker, topic, 3);
  await compareOffsets(broker, 'trimmed', topic);
  await compareTimes(broker, 'trimmed', topic);
  for (const offset of [2, 3]) await compareFetch(broker, `trimmed, fetch ${offset}`, topic, offset);

  await deleteBefore(broker, topic, 9);
  for (const name of ['earliest', 'local', 'pending'] as const)
    broker.record(`only local, ${name}`, await listOffset(broker, topic, SPECIAL[name]));
  await compareFetch(broker, 'only local, fetch 7', topic, 7);
}
