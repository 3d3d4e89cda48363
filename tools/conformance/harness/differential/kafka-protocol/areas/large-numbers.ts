import { newGroup } from '../groups.ts';
import { producerIds } from '../producer-ids.ts';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { fetching, newTopic, offsetOf, recordsTo } from '../topics.ts';

/** 64-bit values that a JavaScript number cannot hold. */
const values = { 'Long.MAX': 2n ** 63n - 1n, '2^53 + 1': 2n ** 53n + 1n, 'Long.MIN': -(2n ** 63n) };
const nanoseconds = 1_700_000_000_000_000_000;

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'large');
  await timestamps(broker, topic);
  const group = await newGroup(broker, 'large');
  await producerIds(broker);
  for (const [name, value] of Object.entries(values)) {
    const offsets = [{ Topic: topic, Partitions: [{ Partition: 0, Offset: value, LeaderEpoch: -1 }] }];
    await broker.compare(`commit ${name}`, 'OffsetCommit', 8, { Group: group, Generation: -1, Topics: offsets });
    await broker.compare(`committed ${name}`, 'OffsetFetch', 7, { Group: group, Topics: null });
    const fetch = fetching({ Topic: topic }, 0);
    Object.assign(fetch.Topics[0]!.Partitions[0]!, { LogStartOffset: value });
    await broker.compare(`fetch with log start offset ${name}`, 'Fetch', 12, fetch);
    const idempotent = { TransactionalID: null, TransactionTimeoutMillis: 1_000, ProducerID: value, ProducerEpoch: 0 };
    await broker.compareError(`idempotent producer ${name}`, 'InitProducerID', 4, idempotent);
    const filters = { ProducerIDFilters: [value], DurationFilterMillis: value };
    await broker.compare(`transactions of producer ${name}`, 'ListTransactions', 1, filters);
  }
  await broker.compare('offset at Long.MAX', 'ListOffsets', 8, offsetOf(topic, values['Long.MAX']));
}

async function timestamps(broker: RecordingKafkaClient, createTimeTopic: string) {
  const configs = { 'message.timestamp.type': 'LogAppendTime' };
  const { topic } = await newTopic(broker, 'large-appended', { configs });
  const batches = {
    nanoseconds: recordBatch(['a', 'b'], { firstTimestamp: nanoseconds }),
    'milliseconds and nanoseconds': recordBatch(['a', { value: 'b', timestampDelta: nanoseconds }]),
  };
  for (const [name, batch] of Object.entries(batches)) {
    await broker.compare(`${name} with LogAppendTime`, 'Produce', 9, recordsTo(topic, batch));
    const { Topics } = await broker.request('Produce', 9, recordsTo(createTimeTopic, batch));
    broker.record(`${name} with CreateTime`, Topics[0].Partitions[0].ErrorCode);
  }
  await broker.compare('first record with LogAppendTime', 'ListOffsets', 8, offsetOf(topic, 0));
}
