import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { fetching, newTopic, offsetOf, store } from '../topics.ts';

const unknownId = Array.from({ length: 16 }, () => 7);
const batches = 5;
const perBatch = 3;
const end = batches * perBatch;

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'fetched');
  for (let batch = 0; batch < batches; batch += 1)
    await store(broker, topic, recordBatch(Array<string>(perBatch).fill('x'.repeat(1_000))));

  const fetch = async (
    title: string,
    offset: number,
    { version = 12, of = { Topic: topic }, ...more }: { version?: number; of?: object; [field: string]: unknown } = {},
  ) => {
    const response = await broker.request('Fetch', version, fetching(of, offset, more));
    for (const { Partitions } of response.Topics ?? [])
      // The timestamps in the batches differ between servers, so only the size is compared.
      for (const each of Partitions)
        Object.assign(each, { RecordBatches: Buffer.from(each.RecordBatches ?? '', 'base64').length });
    broker.record(title, response);
  };
  await fetch('from the start', 0);
  await fetch('from the middle of a batch', 4);
  await fetch('from the end', end);
  await fetch('from behind the end', end + 1);
  await fetch('from a negative offset', -1);
  await fetch('one byte of a partition', 0, { partitionBytesMax: 1 });
  await fetch('one byte in all', 0, { bytesMax: 1 });
  await fetch('no byte', 0, { bytesMax: 0, partitionBytesMax: 0 });
  await fetch('5000 bytes of a partition', 0, { partitionBytesMax: 5_000 });
  await fetch('5000 bytes in all', 0, { bytesMax: 5_000 });
  await fetch('of a later epoch', 0, { epoch: 99 });
  await fetch('only committed', 0, { IsolationLevel: 1 });
  await fetch('an unknown isolation level', 0, { IsolationLevel: 9 });
  await fetch('an unknown partition', 0, { partition: 9 });
  await fetch('an unknown topic', 0, { of: { Topic: broker.named('none') } });
  for (const version of [4, 5, 7, 9, 11]) await fetch(`in version ${version}`, 0, { version });
  for (const version of [4, 7, 11]) await fetch(`behind the end in version ${version}`, end + 1, { version });
  for (const version of [13, 18]) {
    await fetch(`by id in version ${version}`, 0, { version, of: { TopicID: topicId } });
    await fetch(`by an unknown id in version ${version}`, 0, { version, of: { TopicID: unknownId } });
  }
  await fetch('nothing', 0, { Topics: [] });
  await sessions(fetch);

  const started = performance.now();
  await fetch('waiting at the end', end, { MaxWaitMillis: 300, MinBytes: 1 });
  broker.record('waited', performance.now() - started > 250);
  await deleted(broker, topic, fetch);
}

/** Incremental fetches (KIP-227): of sessions that do not exist. */
async function sessions(
  fetch: (title: string, offset: number, more?: { SessionID: number; SessionEpoch: number }) => Promise<void>,
) {
  await fetch('an unknown session', 0, { SessionID: 77, SessionEpoch: 3 });
  await fetch('a later epoch of no session', 0, { SessionID: 0, SessionEpoch: 3 });
  await fetch('the end of an unknown session', 0, { SessionID: 77, SessionEpoch: -1 });
}

async function deleted(
  broker: RecordingKafkaClient,
  topic: string,
  fetch: (title: string, offset: number, more?: { SessionID: number; SessionEpoch: number }) => Promise<void>,
) {
  const remove = (title: string, offset: number, partition = 0, name = topic) =>
    broker.compare(title, 'DeleteRecords', 2, {
      TimeoutMillis: 5_000,
      Topics: [{ Topic: name, Partitions: [{ Partition: partition, Offset: offset }] }],
    });
  await remove('deleted up to the middle of a batch', 4);
  await fetch('from before the start', 2);
  await fetch('from the new start', 4);
  await broker.compare('the new start', 'ListOffsets', 8, offsetOf(topic, -2));
  await remove('deleted beyond the end', 99);
  await remove('deleted backwards', 1);
  await remove('deleted up to -2', -2);
  await remove('deleted, all of it', -1);
  await remove('deleted from an unknown partition', 0, 5);
  await remove('deleted from an unknown topic', 0, 0, broker.named('none'));
  const epochs = [0, 5, -1].map((epoch) => ({ Partition: 0, CurrentLeaderEpoch: -1, LeaderEpoch: epoch }));
  for (const [index, each] of epochs.entries())
    await broker.compare(`end of an epoch, ${index}`, 'OffsetForLeaderEpoch', 4, {
      ReplicaID: -1,
      Topics: [{ Topic: topic, Partitions: [each] }],
    });
}
