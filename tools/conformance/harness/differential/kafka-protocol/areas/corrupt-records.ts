import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, recordsTo } from '../topics.ts';

const good = recordBatch(['a', 'b']);
const transactional = 0x10;
const control = 0x20;
const gzip = 1;
const yearMs = 365 * 24 * 3_600_000;

/** Corrupt record batches by name. Each goes to its own topic, so that an accepted one cannot affect the next. */
const corruptions = {
  'no bytes': Buffer.alloc(0),
  'cut by a byte': good.subarray(0, -1),
  'cut in the header': good.subarray(0, 30),
  'all zeros': Buffer.alloc(70),
  'a wrong checksum': recordBatch(['a'], { crc: 1 }),
  'magic 1': recordBatch(['a'], { magic: 1 }),
  'magic 3': recordBatch(['a'], { magic: 3 }),
  'two batches': Buffer.concat([good, good]),
  'more records counted than there are': recordBatch(['a'], { count: 2 }),
  'an offset delta that does not fit the count': recordBatch(['a', 'b'], { lastOffsetDelta: 5 }),
  'a batch without records': recordBatch([], { count: 0, lastOffsetDelta: 0 }),
  'a base offset': recordBatch(['a'], { baseOffset: 100 }),
  'a control batch': recordBatch(['a'], { attributes: control }),
  'a transactional batch without an id': recordBatch(['a'], { attributes: transactional }),
  'a codec that does not exist': recordBatch(['a'], { attributes: 7 }),
  'plain bytes that call themselves gzip': recordBatch(['a'], { attributes: gzip }),
  'too large': recordBatch(['x'.repeat(1_100_000)]),
  'without a timestamp': recordBatch(['a'], { firstTimestamp: -1, maxTimestamp: -1 }),
  'a year ahead': recordBatch(['a'], { firstTimestamp: Date.now() + yearMs }),
  'of 1970': recordBatch(['a'], { firstTimestamp: 0 }),
};

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'corrupt', { partitions: Object.keys(corruptions).length });
  for (const [partition, [title, bytes]] of Object.entries(corruptions).entries())
    await broker.compare(title, 'Produce', 9, recordsTo(topic, bytes, { partition }));

  const compareProduce = (title: string, version: number, body: object) =>
    broker.compare(title, 'Produce', version, body);
  const other = (await newTopic(broker, 'whole')).topic;
  await compareProduce('good', 9, recordsTo(other, good));
  await compareProduce('good, acknowledged by the leader', 9, recordsTo(other, good, { acks: 1 }));
  await compareProduce('acks 2', 9, recordsTo(other, good, { acks: 2 }));
  await compareProduce('an unknown partition', 9, recordsTo(other, good, { partition: 7 }));
  await compareProduce('an unknown topic', 9, recordsTo(broker.named('none'), good));
  await compareProduce('version 3', 3, recordsTo(other, good));
  await compareProduce('version 7', 7, recordsTo(other, good));
  await compareProduce('nothing', 9, { Acks: -1, TimeoutMillis: 5_000, Topics: [] });
  const { Partitions: one } = recordsTo(other, good).Topics[0]!;
  const twice = [{ Topic: other, Partitions: [...one, ...one] }];
  await compareProduce('one partition twice', 9, { Acks: -1, TimeoutMillis: 5_000, Topics: twice });
}
