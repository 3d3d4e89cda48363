import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { FailingDisk } from '../harness/clients/failing-disk.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { partitionsOf, readAll, type KcatPartition } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { createTopic, milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'replicas move between log directories under load and through kill -9, and a broker survives a failed directory';
export const needs = ['kcat', 'python', 'kafkaTools', 'failingDisk'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'spread';
const partitions = 6;
const boundMs = 45_000;

const directoriesOf = (cluster: Cluster, id: number) =>
  ['', '-b', '-c'].map((suffix) => join(cluster.data, `broker-${id}${suffix}`));

/** Every broker is given two more log directories, and starts again. */
async function addDirectories(cluster: Cluster) {
  const ids = cluster.ids('broker');
  for (const id of ids) {
    const file = join(cluster.data, `broker-${id}.properties`);
    const without = readFileSync(file, 'utf8').replace(/^log\.dirs=.*$/m, '');
    writeFileSync(file, `${without}\nlog.dirs=${directoriesOf(cluster, id).join()}\n`);
    cluster.signal('broker', id, 'SIGTERM');
  }
  for (const id of ids) await cluster.exited('broker', id, boundMs);
  for (const id of ids) cluster.restart('broker', id);
  for (const id of ids) await cluster.isReady('broker', id, boundMs);
}

/** The replicas and the error of each log directory by broker, according to `kafka-log-dirs`. */
async function describe(cluster: Cluster) {
  const output = await kafkaTool('kafka-log-dirs', cluster.bootstrap, '--describe', '--topic-list', topic);
  const {
    brokers,
  }: {
    brokers: {
      broker: number;
      logDirs: { logDir: string; error: string | null; partitions: { partition: string }[] }[];
    }[];
  } = JSON.parse(output.slice(output.indexOf('{')));
  return new Map(
    brokers.map(({ broker, logDirs }) => [broker, new Map(logDirs.map(({ logDir, ...rest }) => [logDir, rest]))]),
  );
}

/** Moves partition 0 to the last log directory of each broker, and kills one broker during the move. */
async function moves(cluster: Cluster) {
  const ids = cluster.ids('broker');
  const plan = {
    topic,
    partition: 0,
    replicas: ids,
    log_dirs: ids.map((id) => directoriesOf(cluster, id)[2]),
  };
  const file = join(cluster.data, 'plan.json');
  writeFileSync(file, JSON.stringify({ version: 1, partitions: [plan] }));
  const tool = (...args: string[]) =>
    kafkaTool('kafka-reassign-partitions', cluster.bootstrap, '--reassignment-json-file', file, ...args);
  const executed = await tool('--execute', '--replica-alter-log-dirs-throttle', '20000');
  expect(executed.includes('Successfully started moving log directory'), `execute printed:\n${executed}`);
  const victim = ids[0]!;
  await cluster.killAndRestart('broker', victim);
  await cluster.isReady('broker', victim, boundMs);
  await until('the replicas to be where they are to be', boundMs, async () => {
    const verified = await tool('--verify');
    return ids.every((id) => verified.includes(`Reassignment of replica ${topic}-0-${id} completed successfully`));
  }).catch(async (error: Error) => {
    throw new Error(`${error.message}; verify says:\n${await tool('--verify')}`);
  });
}

/** Fails a log directory whose loss the broker must survive. */
async function fails(cluster: Cluster, disk: FailingDisk) {
  const id = cluster.ids('broker')[1]!;
  const failing = directoriesOf(cluster, id)[1]!;
  const ofBroker = (await describe(cluster)).get(id)!;
  const inIt = ofBroker.get(failing)!.partitions.map(({ partition }) => Number(partition.split('-').at(-1)));
  expect(inIt.length > 0, `${failing} has no partition`);
  disk.fail('sync', `${failing}/`);
  const isLedElsewhere = ({ partition, leader, isrs }: KcatPartition) =>
    !inIt.includes(partition) || (leader >= 0 && leader !== id && isrs.every((replica) => replica.id !== id));
  await until(`others to lead what was in ${failing}`, boundMs, async () => {
    return (await partitionsOf(cluster.bootstrap, topic)).every(isLedElsewhere);
  });
  const after = (await describe(cluster)).get(id)!;
  expect(
    /KafkaStorageException/.test(after.get(failing)!.error ?? ''),
    `it has the error ${after.get(failing)!.error}`,
  );
  const others = [...after].filter(([path]) => path !== failing);
  expect(others.length === 2 && others.every(([, { error }]) => error === null), 'another directory failed with it');
  const brokers = await milenaJson('broker', 'list', '--bootstrap-server', cluster.bootstrap);
  const own = brokers.find((broker) => broker.id === id)!;
  expect(own.disk === 'failed', `milena broker list says ${JSON.stringify(own)}`);
  disk.heal();
  await cluster.killAndRestart('broker', id);
  await cluster.inEveryIsr(topic, id, boundMs);
  return inIt.length;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const disk = new FailingDisk();
  const cluster = await startCluster({ controllers: 1, brokers: 3, env: disk.environment });
  let load;
  try {
    await addDirectories(cluster);
    await createTopic(cluster.bootstrap, topic, {
      partitions,
      replicas: 3,
      configs: ['flush.messages=1', 'min.insync.replicas=2'],
    });
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions, rate: 200, directory: cluster.data });
    for (const [id, directories] of await describe(cluster)) {
      const spread = [...directories.values()].map((directory) => directory.partitions.length);
      expect(spread.join() === '2,2,2', `broker ${id} has ${spread} partitions in its directories`);
    }
    await moves(cluster);
    note('partition 0 was moved on three brokers, of which one was killed');
    const offline = await fails(cluster, disk);
    note(`${offline} partitions of a failed directory were led elsewhere, and came back with it`);
    note(verifyLoad(await load.stop(), await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster.stop();
    disk.remove();
  }
}
