import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { metadataOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { kafka3ClassPath } from '../harness/prerequisites.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'a default shim logs the key that Apache Kafka 3.9 needs; with it, Kafka runs while the shim and a controller are killed';
export const needs = ['kcat', 'kafka3'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const KEY = 'zookeeper.kafka.chroot';
const WITHIN_MS = 60_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  let log = '';
  const cluster = await startCluster({ brokers: 1, shims: 1, log: (chunk) => (log += chunk) });
  const shim = cluster.ids('zookeeper')[0]!;
  const options = { zookeeper: cluster.listener('zookeeper', shim, 'ZOOKEEPER'), classPath: kafka3ClassPath() };
  const restartShim = async () => {
    await cluster.killAndRestart('zookeeper', shim, ['--set', `${KEY}=none`]);
    await cluster.isReady('zookeeper', shim, WITHIN_MS);
  };
  let kafka;
  try {
    const failure = await startApacheKafka(options).then(({ stop }) => stop(), String);
    expect(
      typeof failure === 'string' && failure.includes('NoAuth for /brokers/ids'),
      `Kafka did not exit with NoAuth: ${failure}`,
    );
    const namesKey = (line: string) => line.includes(KEY) && line.includes('/brokers/ids');
    await until(`the shim to log ${KEY}`, WITHIN_MS, () => log.split('\n').some(namesKey));

    await restartShim();
    kafka = await startApacheKafka(options);
    // Kafka listens before its controller has sent it the list of brokers, and cannot create a topic until then.
    const { address } = kafka;
    await until('Kafka to list itself', WITHIN_MS, () =>
      metadataOf(address).then(
        ({ brokers }) => brokers.length > 0,
        () => false,
      ),
    );
    // Kafka creates each of these topics in ZooKeeper, and its controller learns of it through a watch.
    await produceLines(kafka.address, 'before', 'first\n');
    await cluster.kill9('controller', await cluster.activeController(WITHIN_MS));
    await restartShim();
    await produceLines(kafka.address, 'after', 'second\n');
    const records = [...(await readAll(kafka.address, 'before')), ...(await readAll(kafka.address, 'after'))];
    expect(`${records.map(([, , value]) => value)}` === 'first,second', `Kafka has the records ${records}`);
    note('Kafka created a topic before and after the kills');
  } finally {
    await kafka?.stop();
    await cluster.stop();
  }
}
