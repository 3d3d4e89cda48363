import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { AdminCall } from '../harness/clients/admin-messages.ts';
import type { CliOutput } from '../harness/clients/cli-outputs.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'the gateway reaches nodes of every role, and manages configs, sizes and the lag of share groups';
export const needs = ['kcat', 'kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const same = (actual: unknown, expected: unknown, what: string) =>
  expect(JSON.stringify(actual) === JSON.stringify(expected), `${what}: ${JSON.stringify(actual)}`);
const rejection = (promise: Promise<unknown>) =>
  promise.then(
    () => 'no error',
    (error: Error) => JSON.stringify([error.message, error]),
  );

/** Runs the CLI with the connection option `Option`. */
type Cli<Option extends string> = <const Args extends readonly string[]>(
  ...args: Args
) => Promise<CliOutput<readonly [...Args, Option, string]>>;

interface Tools {
  cluster: Cluster;
  call: AdminCall;
  viaGateway: Cli<'--admin-server'>;
  viaKafka: Cli<'--bootstrap-server'>;
}

async function logLevels({ cluster, call, viaGateway }: Tools, log: () => string) {
  await until('five nodes', 30_000, async () => (await call('NodeService/ListNodes', {})).nodes!.length === 5);
  const nodes = await viaGateway('node', 'list');
  same(
    nodes.map(({ roles }) => roles.join()).sort(),
    ['broker', 'controller', 'gateway', 'gateway', 'zookeeper'],
    'roles',
  );
  for (const { name } of nodes) await call('NodeService/SetLogLevel', { name, logLevel: 'WARN' });
  same((await call('NodeService/ListNodes', { filter: 'log_level = warn' })).nodes!.length, 5, 'nodes at warn');
  await until('five log lines', 10_000, async () => log().split('log level changed').length === 6);
  const loggers = ['--entity-type', 'broker-loggers', '--entity-name', '1'];
  await kafkaTool('kafka-configs', cluster.bootstrap, ...loggers, '--alter', '--add-config', 'root=ERROR');
  same(
    (await viaGateway('node', 'set-log-level', '1', 'info')).previousLogLevel,
    'error',
    'the level of kafka-configs',
  );
}

async function configs({ call, viaKafka }: Tools) {
  const key = 'log.retention.ms';
  const sources = async (filter: string) => {
    const config = (await call('BrokerService/ListBrokerConfigs', { parent: 'brokers/1', filter })).configs![0]!;
    return [config.value, config.source];
  };
  await viaKafka('config', 'set', 'broker', 'default', `${key}=7000000`);
  same(await sources(`key = ${key}`), ['7000000', 'CONFIG_SOURCE_CLUSTER'], 'the default of all brokers');
  // The gateway rejects an unknown key unless it has a listener prefix.
  const token = 'listener.name.plaintext.my.token';
  const { warnings } = await call('BrokerService/UpdateBrokerConfigs', {
    name: 'brokers/1',
    set: { [key]: '8000000', [token]: 'secret' },
  });
  same(warnings, [`${token} is stored, but has no effect in Milena`], 'the warnings');
  same(await sources(`key = ${key}`), ['8000000', 'CONFIG_SOURCE_BROKER'], 'the config of one broker');
  const hidden = JSON.stringify(
    await call('BrokerService/ListBrokerConfigs', { parent: 'brokers/1', filter: `key = ${token}` }),
  );
  expect(hidden.includes('my.token') && !hidden.includes('secret'), `a sensitive value: ${hidden}`);
  await call('GroupService/UpdateGroupConfigs', {
    name: 'groups/jobs',
    set: { 'share.auto.offset.reset': 'earliest' },
  });
  const listed = await call('GroupService/ListGroupConfigs', { parent: 'groups/jobs', filter: 'source = group' });
  same(
    listed.configs!.map(({ value }) => value),
    ['earliest'],
    'the configs of a group',
  );
  same((await viaKafka('config', 'get', 'group', 'jobs', 'share.auto.offset.reset'))[0]!.source, 'group', 'the source');
}

async function shareGroup({ cluster, call, viaGateway, viaKafka }: Tools) {
  await call('TopicService/CreateTopic', { topic: { name: 'topics/work', partitionCount: 1 } });
  await produceLines(cluster.bootstrap, 'work', (stdin) => stdin.end('job\n'.repeat(20)));
  const consume = ['--topic', 'work', '--group', 'jobs', '--max-messages', '20'];
  await kafkaTool('kafka-console-share-consumer', cluster.bootstrap, ...consume);
  const name = 'groups/jobs';
  await until(
    'an empty group',
    60_000,
    async () => (await call('GroupService/GetGroup', { name })).group!.state === 'GROUP_STATE_EMPTY',
  );
  await call('GroupService/ResetGroupOffsets', { name, topic: 'topics/work', offset: 5 });
  const lags = await viaGateway('group', 'lag', '--filter', 'type = share AND lag > 0');
  same(
    lags.map(({ groupId, lag }) => [groupId, lag]),
    [['jobs', '15']],
    'the lag after a reset',
  );
  await viaKafka('group', 'reset-offsets', 'jobs', 'work', '--to', '8');
  const { offsets } = await call('GroupService/ListGroupOffsets', { parent: name });
  same(
    offsets!.map(({ committedOffset, lag }) => [committedOffset, lag]),
    [['8', '12']],
    'the start offset',
  );
  same((await viaKafka('group', 'describe', 'jobs'))[0]!.lag, 12, 'the lag of group describe');
  await call('GroupService/DeleteGroupOffsets', { name, topic: 'topics/work' });
  same((await call('GroupService/ListGroupOffsets', { parent: name })).offsets ?? [], [], 'deleted offsets');
  await call('GroupService/DeleteGroup', { name });
  const missing = await rejection(call('GroupService/GetGroup', { name }));
  expect(missing.includes("group 'jobs'"), `a deleted group: ${missing}`);
}

async function diskUsage({ viaGateway }: Tools) {
  const topic = (
    await viaGateway('topic', 'sizes', '--filter', 'internal = false', '--order-by', 'size_bytes desc', '--limit', '1')
  )[0]!;
  expect(topic.name === 'topics/work' && Number(topic.sizeBytes) > 60, `the largest topic: ${JSON.stringify(topic)}`);
  const [directory] = await viaGateway('broker', 'log-dirs');
  const { sizeBytes, freeBytes, totalBytes } = directory!;
  const isPlausible =
    Number(sizeBytes) >= Number(topic.sizeBytes) && Number(freeBytes) > 0 && Number(freeBytes) < Number(totalBytes);
  expect(isPlausible, `the log directory: ${JSON.stringify(directory)}`);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  let log = '';
  const options = { controllers: 1, brokers: 1, gateways: 2, shims: 1, readyWithinMs: 120_000 };
  const set = [
    'offsets.topic.replication.factor=1',
    'share.coordinator.state.topic.replication.factor=1',
    'share.coordinator.state.topic.min.isr=1',
  ];
  const cluster = await startCluster({ ...options, set, log: (chunk) => void (log += chunk) });
  try {
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const tools: Tools = {
      cluster,
      call: gatewayCaller(cluster),
      viaGateway: (...args) => milenaJson(...args, '--admin-server', gateway),
      viaKafka: (...args) => milenaJson(...args, '--bootstrap-server', cluster.bootstrap),
    };
    await logLevels(tools, () => log);
    await configs(tools);
    await shareGroup(tools);
    await diskUsage(tools);
  } finally {
    await cluster.stop();
  }
}
