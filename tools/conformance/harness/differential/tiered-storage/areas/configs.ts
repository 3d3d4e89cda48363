// The rules for the configs of tiered topics, with their messages.
import type { ReadAfterWriteBroker } from '../../kafka-protocol/read-after-write-broker.ts';
import { newTopic } from '../../kafka-protocol/topics.ts';
import { alter, outcomeOf, TIERED } from '../tiered-topic.ts';

const BROKER = 4;
const configsOf = (text: string): Record<string, string> =>
  Object.fromEntries(text.split(' ').map((entry) => entry.split('=')));

const RULES = [
  'cleanup.policy=compact',
  'cleanup.policy=delete,compact',
  'cleanup.policy=',
  'local.retention.ms=604800000',
  'local.retention.ms=604800001',
  'local.retention.ms=-1',
  'local.retention.ms=-1 retention.ms=-1',
  'local.retention.bytes=11 retention.bytes=10',
  'local.retention.bytes=-1 retention.bytes=0',
  'local.retention.bytes=11 retention.bytes=-5',
  'local.retention.bytes=11 retention.bytes=10 local.retention.ms=11 retention.ms=10',
  'remote.copy.lag.ms=11 local.retention.ms=10',
  'remote.copy.lag.ms=11 retention.ms=10',
  'remote.copy.lag.ms=11 retention.ms=-1',
  'remote.copy.lag.ms=-1 local.retention.ms=0',
  'remote.copy.lag.bytes=11 local.retention.bytes=10',
  'remote.copy.lag.bytes=10 retention.bytes=10',
  'remote.log.copy.disable=true',
  'remote.log.copy.disable=true local.retention.ms=10',
  'remote.log.copy.disable=true local.retention.ms=10 retention.ms=10',
  'remote.log.copy.disable=true local.retention.bytes=10',
  'remote.storage.enable=false',
  'remote.storage.enable=false local.retention.ms=11 retention.ms=10',
  'remote.storage.enable=false remote.log.delete.on.disable=true cleanup.policy=compact',
];

export async function sendRequests(broker: ReadAfterWriteBroker) {
  const { topic } = await newTopic(broker, 'rules', { configs: TIERED });
  for (const rule of RULES) {
    const Configs = Object.entries({ ...TIERED, ...configsOf(rule) }).map(([Name, Value]) => ({ Name, Value }));
    const Topics = [{ Topic: broker.named('new'), NumPartitions: 1, ReplicationFactor: 1, Configs }];
    const created = await broker.request('CreateTopics', 7, { TimeoutMillis: 5000, ValidateOnly: true, Topics });
    broker.record(`create with ${rule}`, outcomeOf(created.Topics[0]));
    broker.record(`alter to ${rule}`, await alter(broker, topic, configsOf(rule), { ValidateOnly: true }));
  }
  broker.record('delete the key', await alter(broker, topic, { 'remote.storage.enable': null }));
  const replaced = await broker.request('AlterConfigs', 2, { Resources: [{ ResourceType: 2, ResourceName: topic }] });
  broker.record('replace all keys', outcomeOf(replaced.Resources[0]));

  const { topic: compacted } = await newTopic(broker, 'compacted', { configs: { 'cleanup.policy': 'compact' } });
  broker.record('tier a compacted topic', await alter(broker, compacted, TIERED));
  broker.record(
    'tier a topic that was compacted',
    await alter(broker, compacted, { ...TIERED, 'cleanup.policy': null }),
  );

  for (const rule of [
    'log.local.retention.ms=10 log.retention.ms=10',
    'log.local.retention.ms=11 log.retention.ms=10',
    'log.local.retention.bytes=-1 log.retention.bytes=10',
    'log.remote.copy.lag.ms=11 log.local.retention.ms=10',
    'log.remote.copy.lag.bytes=11 log.retention.bytes=10',
    'log.cleanup.policy=compact',
    'remote.log.storage.system.enable=false',
    'remote.log.manager.copy.max.bytes.per.second=1000',
  ]) {
    const { ErrorCode } = await alter(broker, '', configsOf(rule), { ResourceType: BROKER, ValidateOnly: true });
    broker.record(`default ${rule}`, ErrorCode);
  }
}
