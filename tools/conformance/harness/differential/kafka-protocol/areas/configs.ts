import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const topics = 2;
const brokers = 4;
const set = 0;
const unset = 1;
const append = 2;
const subtract = 3;
const brokerKeys = [
  ...['log.retention.ms', 'log.retention.hours', 'num.io.threads', 'log.segment.bytes', 'message.max.bytes'],
  ...['broker.rack', 'compression.type', 'log.cleaner.threads'],
];

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'configured', { configs: { 'retention.ms': '5000' } });
  const none = broker.named('none');
  const describe = (title: string, type: number, name: string, keys: string[] | null = null, more = {}) =>
    broker.compare(title, 'DescribeConfigs', 4, {
      Resources: [{ ResourceType: type, ResourceName: name, ConfigNames: keys }],
      IncludeSynonyms: true,
      ...more,
    });
  await describe('a topic', topics, topic);
  await describe('two keys and an unknown one', topics, topic, ['retention.ms', 'nope', 'segment.bytes']);
  await describe('no keys', topics, topic, []);
  await describe('without synonyms', topics, topic, ['retention.ms'], { IncludeSynonyms: false });
  await describe('an unknown topic', topics, none);
  await describe('an invalid name', topics, 'bad name!');
  await describe('a broker', brokers, '1', brokerKeys);
  await describe('another broker', brokers, '9');
  await describe('a broker that is no number', brokers, 'x');
  await describe('all brokers', brokers, '');
  await describe('an unknown kind', 77, 'x');
  await altered(broker, topic, none);
  await describe('afterwards', topics, topic, ['segment.ms', 'cleanup.policy', 'retention.ms']);
}

const changes = {
  set: ['retention.ms', set, '77'],
  unset: ['retention.ms', unset, null],
  'unset, and was not set': ['segment.ms', unset, null],
  appended: ['cleanup.policy', append, 'compact'],
  'appended again': ['cleanup.policy', append, 'compact'],
  subtracted: ['cleanup.policy', subtract, 'delete'],
  'appended to a number': ['retention.ms', append, '1'],
  'set to null': ['retention.ms', set, null],
  'set below its range': ['retention.ms', set, '-7'],
  'an unknown key': ['no.such.key', set, '1'],
  'an unknown operation': ['retention.ms', 9, '1'],
};

async function altered(broker: RecordingKafkaClient, topic: string, none: string) {
  const alter = (title: string, name: string, configs: readonly object[], type = topics) =>
    broker.compare(title, 'IncrementalAlterConfigs', 1, {
      Resources: [{ ResourceType: type, ResourceName: name, Configs: configs }],
    });
  for (const [title, [key, operation, value]] of Object.entries(changes))
    await alter(title, topic, [{ Name: key, Op: operation, Value: value }]);
  const change = { Name: 'retention.ms', Op: set, Value: '77' };
  await alter('one key twice', topic, [change, change]);
  await alter('nothing', topic, []);
  await alter('of an unknown topic', none, [change]);
  await alter('of an unknown kind', 'x', [change], 77);
  const resource = { ResourceType: topics, ResourceName: topic, Configs: [{ Name: 'segment.ms', Value: '99999' }] };
  await broker.compare('the old way', 'AlterConfigs', 2, { Resources: [resource] });
}
