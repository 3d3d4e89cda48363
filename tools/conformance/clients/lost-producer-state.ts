import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { startLineProducer } from '../harness/clients/line-producer.ts';
import { milenaJson } from '../harness/cluster.ts';
import { kafkaClassPath, python } from '../harness/prerequisites.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'idempotent producers of Java and librdkafka keep writing after a partition has lost their state';
export const needs = ['python', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const client = (name: string) => join(import.meta.dirname, '../harness/clients', name);

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = [
    'producer.id.expiration.ms=5000',
    'log.retention.check.interval.ms=500',
    'auto.create.topics.enable=false',
  ];
  const cluster = await startCluster({ controllers: 1, brokers: 1, set });
  const { bootstrap } = cluster;
  const java = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), client('LineProducer.java')];
  const producers = [
    startLineProducer('librdkafka', python(), [client('line_producer.py'), bootstrap]),
    startLineProducer('Java', 'java', [...java, bootstrap]),
  ];
  const topicCommand = (...args: string[]) => milenaJson('topic', ...args, '--bootstrap-server', bootstrap);
  const create = (topic: string) =>
    topicCommand('create', topic, '--partitions', '1', '--config', 'max.message.bytes=1000');
  const write = async (topic: string, when: string) => {
    for (const { name, send } of producers) {
      const result = await send(topic, 10);
      expect(result === 'ok', `${name} failed ${when}: ${result}`);
    }
  };
  try {
    await create('recreated');
    await write('recreated', 'in a new topic');
    await topicCommand('delete', 'recreated');
    await create('recreated');
    await write('recreated', 'after the topic was deleted and created again');

    await topicCommand('delete', 'recreated');
    await cluster.restartAll('SIGTERM');
    await create('recreated');
    await write('recreated', 'after the cluster restarted between the deletion and the creation');

    await create('expiring');
    for (const { name, send } of producers)
      expect((await send('expiring', 2000)) !== 'ok', `the broker accepted an oversized batch of ${name}`);
    await write('expiring', 'after its first batch was rejected');
    const describe = ['describe-producers', '--topic', 'expiring', '--partition', '0'];
    await until('the producer ids to expire', 90_000, async () => {
      const described = await kafkaTool('kafka-transactions', bootstrap, ...describe);
      return described.trim().split('\n').length === 1;
    });
    await write('expiring', 'after its producer id expired');
    note('both clients wrote after two re-creations of the topic, a rejected first batch and the expiry of their ids');
  } finally {
    for (const { stop } of producers) stop();
    await cluster.stop();
  }
}
