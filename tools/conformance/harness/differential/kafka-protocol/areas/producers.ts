import { newProducer, producerIds } from '../producer-ids.ts';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, recordsTo } from '../topics.ts';

/** Batches of one producer in the order they are sent: `[question, base sequence, records, epoch]`. */
const batches: [question: string, baseSequence: number, count?: number, producerEpoch?: number][] = [
  ['the first', 0],
  ['the first again', 0],
  ['with a gap', 5],
  ['three', 1, 3],
  ['three again', 1, 3],
  ['overlapping the last', 2, 3],
  ['the next', 4],
  ['a new epoch in the middle', 3, 1, 1],
  ['a new epoch', 0, 1, 1],
  ['an old epoch', 5, 1, 0],
  ['a negative sequence', -1],
  ['going on with 1', 1, 1, 1],
  ['going on with 2', 2, 1, 1],
  ['going on with 3', 3, 1, 1],
  ['going on with 4', 4, 1, 1],
  ['going on with 5', 5, 1, 1],

  ['long ago', 0, 1, 1],
];

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'idempotent', { partitions: 2 });
  await producerIds(broker);
  const init = (title: string, more?: object) =>
    broker.compare(title, 'InitProducerID', 4, { ...newProducer, ...more });
  const { ProducerID: producerId } = await init('a producer id');
  const compareProduce = (title: string, header: object, values = ['x']) =>
    broker.compare(title, 'Produce', 9, recordsTo(topic, recordBatch(values, { producerId, ...header })));
  for (const [title, baseSequence, count = 1, producerEpoch = 0] of batches)
    await compareProduce(title, { baseSequence, producerEpoch }, Array<string>(count).fill('x'));

  const describe = (title: string, name: string, partitions: readonly number[]) =>
    broker.compare(title, 'DescribeProducers', 0, { Topics: [{ Topic: name, Partitions: partitions }] });
  await describe('described', topic, [0, 1, 3]);
  await describe('described: an unknown topic', broker.named('none'), [0]);
  await describe('described: an invalid name', 'bad name!', [0]);
  await describe('described: no partition', topic, []);
  await describe('described: one partition twice', topic, [0, 0]);
  await broker.compare('described: nothing', 'DescribeProducers', 0, { Topics: [] });

  const unknownId = producerId + 777_777;
  await compareProduce('an unknown producer', { producerId: unknownId + 1, baseSequence: 0, producerEpoch: 0 });
  await compareProduce('an unknown producer in the middle', {
    producerId: unknownId,
    baseSequence: 9,
    producerEpoch: 0,
  });
  await init('an epoch without a transactional id', { ProducerID: 5, ProducerEpoch: 3 });
  await init('an empty transactional id', { TransactionalID: '' });
}
