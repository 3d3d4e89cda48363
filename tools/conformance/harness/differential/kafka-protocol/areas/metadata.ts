import { until } from '../../../process.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const unknownId = Array.from({ length: 16 }, () => 7);

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'm', { partitions: 2 });
  const named = (...names: (string | null)[]) => ({ Topics: names.map((name) => ({ Topic: name })) });
  const metadata = (title: string, version: number, body: object) => broker.compare(title, 'Metadata', version, body);
  await metadata('by name', 12, named(topic));
  await metadata('by id', 12, { Topics: [{ Topic: null, TopicID: topicId }] });
  await metadata('by name and id', 12, { Topics: [{ Topic: topic, TopicID: topicId }] });
  await metadata('by neither', 12, { Topics: [{ Topic: null }] });
  await metadata('an unknown id', 12, { Topics: [{ Topic: null, TopicID: unknownId }] });
  await metadata('an unknown name', 12, { ...named(broker.named('none')), AllowAutoTopicCreation: false });
  await metadata('an invalid name', 9, { ...named('bad name!'), AllowAutoTopicCreation: true });
  await metadata('an empty name', 9, { ...named(''), AllowAutoTopicCreation: true });
  await metadata('a null name', 11, named(null));
  await metadata('nothing', 9, named());
  await metadata('one topic twice', 12, named(topic, topic));
  await metadata('one topic by name and by id', 12, { Topics: [{ Topic: topic }, { Topic: null, TopicID: topicId }] });
  await metadata('one missing topic twice', 12, named(broker.named('none'), broker.named('none')));
  await metadata('operations on topics', 9, { ...named(topic), IncludeTopicAuthorizedOperations: true });
  await metadata('operations on the cluster', 9, { ...named(topic), IncludeClusterAuthorizedOperations: true });

  const wanted = { ...named(broker.named('wanted')), AllowAutoTopicCreation: true };
  await metadata('a topic created by the request', 9, wanted);
  await until('the topic to be there', 10_000, async () => {
    const [{ ErrorCode, Partitions }] = (await broker.request('Metadata', 9, wanted)).Topics;
    return ErrorCode === 0 && Partitions.every((each) => each.ErrorCode === 0);
  });
  await metadata('a topic created by the request before', 9, wanted);
  await pages(broker, topic);
}

/** DescribeTopicPartitions goes through topics in pages. */
async function pages(broker: RecordingKafkaClient, topic: string) {
  const other = (await newTopic(broker, 'other', { partitions: 3 })).topic;
  const describe = (title: string, names: readonly string[], limit: number, cursor: object | null = null) =>
    broker.compare(title, 'DescribeTopicPartitions', 0, {
      Topics: names.map((name) => ({ Topic: name })),
      ResponsePartitionLimit: limit,
      Cursor: cursor,
    });
  await describe('pages: both topics', [topic, other], 100);
  await describe('pages: the first', [topic, other], 1);
  await describe('pages: the next', [topic, other], 2, { Topic: topic, Partition: 1 });
  await describe('pages: behind the end', [topic, other], 2, { Topic: other, Partition: 9 });
  await describe('pages: from a topic not requested', [topic], 2, { Topic: other, Partition: 0 });
  await describe('pages: from a missing topic', [topic, other], 10, { Topic: broker.named('nothing'), Partition: 0 });
  await describe('pages: from a negative partition', [topic, other], 2, { Topic: topic, Partition: -1 });
  await describe('pages: a missing topic', [broker.named('none'), topic], 10);
  await describe('pages: an invalid name', ['bad name!'], 10);
  await describe('pages: one topic twice', [topic, topic], 10);
  await describe('pages: of no partition', [topic], 0);
}
