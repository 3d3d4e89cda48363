import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const unknownId = Array.from({ length: 16 }, () => 9);

export async function sendRequests(broker: RecordingKafkaClient) {
  await partitionsAdded(broker);
  await deleted(broker);
  await ledElsewhere(broker);
}

async function partitionsAdded(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'grown', { partitions: 2 });
  const add = (
    title: string,
    count: number,
    { to = topic, assignment = null, ...more }: { assignment?: number[][] | null; [field: string]: unknown } = {},
  ) =>
    broker.compare(title, 'CreatePartitions', 3, {
      TimeoutMillis: 5_000,
      Topics: [{ Topic: to, Count: count, Assignment: assignment?.map((ids) => ({ Replicas: ids })) ?? null }],
      ...more,
    });
  await add('as many partitions as before', 2);
  await add('fewer partitions', 1);
  await add('no partitions', 0);
  await add('only validated', 3, { ValidateOnly: true });
  await add('one more', 3);
  await add('one more, placed', 4, { assignment: [[1]] });
  await add('one more, placed twice', 5, { assignment: [[1], [1]] });
  await add('one more, on an unknown broker', 5, { assignment: [[8]] });
  await add('one more, with an empty assignment', 5, { assignment: [] });
  await add('partitions of no topic', 5, { to: broker.named('none') });
  const twice = [5, 6].map((count) => ({ Topic: topic, Count: count, Assignment: null }));
  await broker.compare('one topic twice', 'CreatePartitions', 3, { TimeoutMillis: 5_000, Topics: twice });
}

async function deleted(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'deleted');
  const remove = (title: string, version: number, body: object) =>
    broker.compare(title, 'DeleteTopics', version, { TimeoutMillis: 5_000, ...body });
  await remove('an unknown id', 6, { Topics: [{ Topic: null, TopicID: unknownId }] });
  await remove('a name and an id', 6, { Topics: [{ Topic: topic, TopicID: topicId }] });
  await remove('neither name nor id', 6, { Topics: [{ Topic: null }] });
  await remove('nothing', 6, { Topics: [] });
  await remove('name and id of one topic', 6, { Topics: [{ Topic: topic }, { Topic: null, TopicID: topicId }] });
  await remove('by name, one that is there and one that is not', 5, { TopicNames: [topic, broker.named('never')] });
  await remove('again', 6, { Topics: [{ Topic: topic }] });
  await remove('one name twice', 5, { TopicNames: [broker.named('never'), broker.named('never')] });
}

async function ledElsewhere(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'led');
  const elect = (title: string, type: number, topics: readonly object[] | null) =>
    broker.compare(title, 'ElectLeaders', 2, { ElectionType: type, Topics: topics, TimeoutMillis: 5_000 });
  const missing = broker.named('none');
  await elect('preferred leaders of what is not there', 0, [{ Topic: missing, Partitions: [0] }]);
  await elect('the preferred leader leads', 0, [{ Topic: topic, Partitions: [0, 7] }]);
  await elect('an unclean election with a leader', 1, [{ Topic: topic, Partitions: [0] }]);
  await elect('an unknown kind of election', 5, [{ Topic: topic, Partitions: [0] }]);
  await elect('an election of nobody', 0, []);

  const reassign = (title: string, partition: number, replicas: readonly number[] | null, to = topic) =>
    broker.compare(title, 'AlterPartitionAssignments', 0, {
      TimeoutMillis: 5_000,
      Topics: [{ Topic: to, Partitions: [{ Partition: partition, Replicas: replicas }] }],
    });
  await reassign('moved to where it is', 0, [1]);
  await reassign('moved to an unknown broker', 0, [9]);
  await reassign('moved to nobody', 0, []);
  await reassign('moved to one broker twice', 0, [1, 1]);
  await reassign('nothing to cancel', 0, null);
  await reassign('an unknown partition', 5, [1]);
  await reassign('an unknown topic', 0, [1], missing);
  const list = (title: string, topics: readonly object[] | null) =>
    broker.compare(title, 'ListPartitionReassignments', 0, { TimeoutMillis: 5_000, Topics: topics });
  await list('all reassignments', null);
  await list('reassignments of some', [{ Topic: topic, Partitions: [0, 9] }]);
  await list('reassignments of nothing', []);
}
