import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const topics = 2;
const brokers = 4;
const clientMetrics = 16;
const groups = 32;

/** Boundary values by resource type and config key. None of them is persisted. */
const values = {
  [topics]: {
    'cleanup.policy': ['', 'delete,delete', 'compact , delete', 'compact,', ','],
    'compression.gzip.level': ['-1', '0', '1', '9', '10'],
    'compression.lz4.level': ['0', '1', '17', '18'],
    'compression.type': ['gzip', 'GZIP', 'none', ''],
    'compression.zstd.level': ['-131072', '22', '23'],
    'errors.deadletterqueue.group.enable': ['TRUE', 'yes'],
    'flush.messages': ['0', '1'],
    'leader.replication.throttled.replicas': ['', '*', '*,*', '0:1, 1:2', '0:1,', '0:x'],
    'local.retention.ms': ['-3', '-2'],
    'max.decompressed.message.bytes': ['0', '2147483639', '2147483640'],
    'min.cleanable.dirty.ratio': ['-0.1', '1', '1.1', '1e-3'],
    preallocate: ['true', '1'],
    'remote.copy.lag.ms': ['-2', '-1'],
    'remote.storage.enable': ['false', 'true'],
    'retention.bytes': ['-3', '9223372036854775807', '9223372036854775808'],
    'retention.ms': ['-2', '-1', ' 5 ', '+5', '1.5', ''],
    'segment.bytes': ['1048575', '1048576'],
    'segment.jitter.ms': ['-1', '0'],
  },
  [brokers]: {
    'compression.type': ['gzip', 'zip'],
    'log.cleaner.threads': ['2', 'x'],
    'log.retention.hours': ['5'],
    'max.connections': ['0', '77'],
    'my.own.key': ['anything'],
    'num.io.threads': ['0', '9', 'x'],
    'num.partitions': ['5'],
    'ssl.keystore.location': ['/x'],
  },
  [clientMetrics]: {
    'interval.ms': ['99', '100', '3600001', 'x'],
    match: ['client_id=a.*', 'client_id=[', 'colour=blue', 'x'],
    'no.such.key': ['1'],
  },
  [groups]: {
    'consumer.session.timeout.ms': ['44999', '45000', '60001'],
    'no.such.key': ['1'],
    'share.auto.offset.reset': ['by_duration:PT1H', 'none'],
    'share.delivery.count.limit': ['1', '10', '11'],
    'streams.assignor.name': ['sticky', 'x'],
    'streams.num.standby.replicas': ['2', '3'],
  },
};

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'valued');
  const name: Record<string, string> = { [topics]: topic, [brokers]: '', [clientMetrics]: 'mine', [groups]: 'mine' };
  for (const [type, keys] of Object.entries(values)) {
    for (const [key, texts] of Object.entries(keys)) {
      for (const text of texts) {
        const resource = {
          ResourceType: +type,
          ResourceName: name[type],
          Configs: [{ Name: key, Op: 0, Value: text }],
        };
        const title = `${type} ${key}=${JSON.stringify(text)}`;
        await broker.compare(title, 'IncrementalAlterConfigs', 1, { Resources: [resource], ValidateOnly: true });
      }
    }
  }
  await kept(broker);
}

async function kept(broker: RecordingKafkaClient) {
  const given = [
    [groups, 'consumer.session.timeout.ms', '50000'],
    [clientMetrics, 'metrics', 'a,b'],
  ] as const;
  for (const [type, key, value] of given) {
    const resource = { ResourceType: type, ResourceName: broker.named('kept') };
    const Configs = [{ Name: key, Op: 0, Value: value }];
    await broker.compare(`${type} set`, 'IncrementalAlterConfigs', 1, { Resources: [{ ...resource, Configs }] });
    const described = { Resources: [{ ...resource, ConfigNames: null }], IncludeSynonyms: true };
    await eventually(broker, described, value);
    await broker.compare(`${type} described`, 'DescribeConfigs', 4, described);
    await broker.compare(`${type} emptied`, 'AlterConfigs', 2, { Resources: [{ ...resource, Configs: [] }] });
  }
}

/** Waits for a config value, because Kafka responds before its broker has applied the change. */
async function eventually(broker: RecordingKafkaClient, described: object, value: string) {
  for (let attempt = 0; attempt < 100; attempt++) {
    const { Resources } = await broker.request('DescribeConfigs', 4, described);
    if (Resources[0].Configs.some((config) => config.Value === value)) return;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
