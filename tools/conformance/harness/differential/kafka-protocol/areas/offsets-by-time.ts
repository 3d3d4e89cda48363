import { gzipSync } from 'node:zlib';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, offsetOf, recordsTo, store } from '../topics.ts';

const start = 1_700_000_000_000;
/** Special ListOffsets timestamps: latest, earliest, max timestamp, and those for tiered storage. */
const special = [-1, -2, -3, -4, -5, -6, -7];
const later = [-1, 0, 1, 2, 3, 9, 10, 11, 32, 33, 1e12];
const outOfOrder = [0, 2, 1].map((timestampDelta) => ({ value: 'a', timestampDelta }));

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'times');
  for (const ms of [0, 10, 20, 30]) await store(broker, topic, recordBatch(outOfOrder, { firstTimestamp: start + ms }));
  const list = (title: string, version: number, ...query: Parameters<typeof offsetOf>) =>
    broker.compare(title, 'ListOffsets', version, offsetOf(...query));
  for (const timestamp of special) await list(`${timestamp}`, 8, topic, timestamp);
  for (const ms of later) await list(`start + ${ms}`, 8, topic, start + ms);
  await list('at 0', 8, topic, 0);
  for (const version of [1, 2, 4, 6, 7]) await list(`start + 11 in version ${version}`, version, topic, start + 11);
  for (const version of [1, 6, 7, 9, 10, 11])
    for (const timestamp of special.slice(2))
      await list(`${timestamp} in version ${version}`, version, topic, timestamp);

  const empty = (await newTopic(broker, 'empty')).topic;
  for (const timestamp of [-1, -2, -3, 5]) await list(`nothing there: ${timestamp}`, 8, empty, timestamp);
  await list('an unknown topic', 8, broker.named('none'), -1);
  await list('an unknown partition', 8, topic, -1, [4]);
  await list('one partition twice', 8, topic, -1, [0, 0]);
  await list('only committed', 8, topic, -1, [0], { IsolationLevel: 1 });
  await list('an unknown isolation level', 8, topic, -1, [0], { IsolationLevel: 7 });
  await list('as a replica that does not exist', 8, topic, -1, [0], { ReplicaID: 5 });
  await list('as a debugging client', 8, topic, -1, [0], { ReplicaID: -2 });

  const appended = (await newTopic(broker, 'appended', { configs: { 'message.timestamp.type': 'LogAppendTime' } }))
    .topic;
  await broker.compare('time of appending', 'Produce', 9, recordsTo(appended, recordBatch(['a', 'b', 'c'])));
  await list('time of appending: the greatest', 8, appended, -3);

  const zipped = (await newTopic(broker, 'zipped')).topic;
  const records = [0, 9, 1].map((timestampDelta) => ({ value: 'a', timestampDelta }));
  await store(broker, zipped, recordBatch(records, { firstTimestamp: start, attributes: 1, compress: gzipSync }));
  await list('gzip: the greatest', 8, zipped, -3);
  await list('gzip: start + 5', 8, zipped, start + 5);
}
