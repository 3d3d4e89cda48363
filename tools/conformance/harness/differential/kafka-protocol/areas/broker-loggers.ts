import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const loggers = 8;
const set = 0;
const unset = 1;
const append = 2;
const subtract = 3;
const root = (Value: string | null, Op = set) => ({ Name: 'root', Op, Value });

const changes = {
  'no change': [],
  'a level in lower case': [root('warn')],
  'an unknown level': [root('LOUD')],
  'the level OFF': [root('OFF')],
  'no level': [root(null)],
  'an unknown logger': [{ Name: 'no.such.logger', Op: set, Value: 'WARN' }],
  'an unknown logger unset': [{ Name: 'no.such.logger', Op: unset, Value: null }],
  'the root logger unset': [root(null, unset)],
  appended: [root('WARN', append)],
  subtracted: [root('WARN', subtract)],
  'the root logger twice': [root('WARN'), root('INFO')],
  'a valid and an invalid change': [root('WARN'), { Name: 'no.such.logger', Op: set, Value: 'WARN' }],
};

export async function sendRequests(broker: RecordingKafkaClient) {
  const resource = (name: string, more: object) => ({
    Resources: [{ ResourceType: loggers, ResourceName: name, ...more }],
  });
  const alter = (title: string, name: string, Configs: readonly object[], ValidateOnly = false) =>
    broker.compare(title, 'IncrementalAlterConfigs', 1, { ...resource(name, { Configs }), ValidateOnly });
  const describe = (title: string, name: string) =>
    broker.compare(title, 'DescribeConfigs', 4, {
      ...resource(name, { ConfigNames: ['root'] }),
      IncludeSynonyms: true,
    });
  await alter('set', '1', [root('ERROR')]);
  for (const [title, configs] of Object.entries(changes)) await alter(title, '1', configs);
  for (const level of ['TRACE', 'FATAL']) await alter(`${level} validated only`, '1', [root(level)], true);
  for (const name of ['9', 'x', '']) {
    await alter(`set on broker '${name}'`, name, [root('WARN')]);
    await describe(`described on broker '${name}'`, name);
  }
  await broker.compare(
    'AlterConfigs',
    'AlterConfigs',
    2,
    resource('1', { Configs: [{ Name: 'root', Value: 'WARN' }] }),
  );
  await describe('afterwards', '1');
  await broker.compare('listed', 'ListConfigResources', 1, { ResourceTypes: [loggers] });
  await alter('set back', '1', [root('INFO')]);
}
