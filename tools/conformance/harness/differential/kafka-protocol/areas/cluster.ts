import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, store } from '../topics.ts';

const brokers = 1;
const controllers = 2;

export async function sendRequests(broker: RecordingKafkaClient) {
  const describe = (title: string, version: number, body: object) =>
    broker.compare(title, 'DescribeCluster', version, body);
  for (const version of [0, 1, 2]) await describe(`brokers in version ${version}`, version, { EndpointType: brokers });
  await describe('controllers', 1, { EndpointType: controllers });
  await describe('an unknown kind of endpoint', 1, { EndpointType: 9 });
  await describe('with fenced brokers', 2, { IncludeFencedBrokers: true });
  await describe('with operations', 1, { IncludeClusterAuthorizedOperations: true });

  await logDirs(broker);
  await broker.compareError('config resources of an unknown kind', 'ListConfigResources', 1, { ResourceTypes: [99] });
  await broker.compare('client metrics resources', 'ListConfigResources', 0, {});

  const quorum = async (title: string, topic: string, ...partitions: number[]) => {
    const requested = partitions.map((partition) => ({ Partition: partition }));
    const response = await broker.request('DescribeQuorum', 2, { Topics: [{ Topic: topic, Partitions: requested }] });
    // Log offsets differ between servers.
    const errors = response.Topics?.flatMap(({ Partitions }) => Partitions.map(({ ErrorCode }) => ErrorCode));
    broker.record(title, { error: response.ErrorCode, errors });
  };
  await quorum('quorum', '__cluster_metadata', 0);
  await quorum('quorum of another partition', '__cluster_metadata', 1);
  await quorum('quorum of two partitions', '__cluster_metadata', 0, 1);
  await quorum('quorum of another topic', 'x', 0);
  await features(broker);
  const unregister = (title: string, id: number) => broker.compare(title, 'UnregisterBroker', 0, { BrokerID: id });
  await unregister('unregister an unknown broker', 77);
}

async function logDirs(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'on-disk', { partitions: 2 });
  await store(broker, topic, recordBatch(['a']));
  const none = broker.named('none');
  const describe = (title: string, version: number, topics: readonly object[] | null) =>
    broker.compare(title, 'DescribeLogDirs', version, { Topics: topics });
  const some = [{ Topic: topic, Partitions: [0, 1, 7] }];
  for (const version of [1, 2, 3, 4, 5]) await describe(`log directories in version ${version}`, version, some);
  await describe('log directories: an unknown topic', 4, [{ Topic: none, Partitions: [0] }]);
  await describe('log directories: nothing', 4, []);
  await describe('log directories: no partition', 4, [{ Topic: topic, Partitions: [] }]);
  await describe('log directories: one topic twice', 4, [...some, ...some]);
  const { Dirs } = await broker.request('DescribeLogDirs', 4, { Topics: null });
  broker.record(
    'log directories: all',
    Dirs.map(({ Topics }) => Topics.filter((each) => each.Topic === topic)),
  );
  const [{ Dir: home }] = Dirs;
  const place = (title: string, Dir: string, partitions = [0], name = topic) => {
    const body = { Dirs: [{ Dir, Topics: [{ Topic: name, Partitions: partitions }] }] };
    return broker.compare(`a replica's log directory: ${title}`, 'AlterReplicaLogDirs', 2, body);
  };
  await place('where it is', home);
  await place('unknown', '/nowhere');
  await place('its own with a slash', `${home}/`);
  await place('of an unknown partition', home, [0, 77]);
  await place('of an unknown topic', home, [0], none);
  await place('unknown, of an unknown topic', '/nowhere', [0], none);
}

async function features(broker: RecordingKafkaClient) {
  const update = (title: string, name: string, level: number, upgradeType = 1, more = {}) =>
    broker.compare(title, 'UpdateFeatures', 1, {
      TimeoutMillis: 5_000,
      ValidateOnly: true,
      FeatureUpdates: [{ Feature: name, MaxVersionLevel: level, UpgradeType: upgradeType }],
      ...more,
    });
  await update('an unknown feature', 'no.such.feature', 1);
  await update('a feature above its range', 'metadata.version', 999);
  await update('a feature to a negative level', 'metadata.version', -1);
  await update('an unknown kind of upgrade', 'metadata.version', 25, 9);
  await update('no feature', '', 0, 1, { FeatureUpdates: [] });
}
