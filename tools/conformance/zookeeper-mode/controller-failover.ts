import type { Note, CaseContext } from '../harness/case-context.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { zkCli } from '../harness/clients/zkcli.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { killsUnderLoad } from '../harness/kills-under-load.ts';
import { expect, until } from '../harness/process.ts';
import { ZookeeperModeCluster } from '../harness/zookeeper-mode.ts';

export const title =
  'kill -9 of brokers and controllers in ZooKeeper mode: no record is lost, and each controller has one successor';
export const needs = ['kcat', 'python', 'kafkaTools', 'zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 360_000;
export const clusterKinds = ['apache-zookeeper', 'milena-zookeeper'];

const topic = 'events';
const lines = ['a', 'b', 'c'];

/** Apache Kafka's own tools make, extend and delete a topic; ZooKeeper shows it as Kafka 3.x would. */
async function checkTopics({ bootstrap, address }: ZookeeperModeCluster) {
  const topics = (...args: string[]) => kafkaTool('kafka-topics', bootstrap, ...args);
  await topics('--create', '--topic', topic, '--partitions', '2', '--replication-factor', '3');
  await produceLines(bootstrap, topic, (input) => input.end(lines.join('\n')));
  const read = await readAll(bootstrap, topic);
  expect(
    read
      .map(([, , value]) => value)
      .sort()
      .join() === lines.join(),
    `kcat read ${JSON.stringify(read)}`,
  );
  await topics('--alter', '--topic', topic, '--partitions', '3');
  const { text } = await zkCli(address, 'get', `/brokers/topics/${topic}`);
  expect(/"partitions":\{"0":\[.+\],"1":\[.+\],"2":\[.+\]\}.*"version":3/.test(text), `the topic's znode: ${text}`);
  await topics('--delete', '--topic', topic);
  const isThere = async () =>
    / \[.*\bevents\b.*\]|^\[.*\bevents\b.*\]$/m.test((await zkCli(address, 'ls', '/brokers/topics')).text);
  await until('the topic to go', 30_000, async () => !(await isThere()));
}

/** Pauses the controller for longer than its session under load. After it resumes, it must be fenced. */
async function checkSleeper(cluster: Cluster) {
  const { bootstrap, data: directory } = cluster;
  const name = 'sleeper';
  await createTopic(bootstrap, name, { partitions: 3, replicas: 3 });
  const load = await startLoad({ bootstrap, topic: name, partitions: 3, producer: name, directory });
  try {
    const sleeper = await cluster.activeController();
    cluster.signal('controller', sleeper, 'SIGSTOP');
    const isOther = async () => (await cluster.activeController()) !== sleeper;
    await until('another controller', 30_000, isOther).finally(() => cluster.signal('controller', sleeper, 'SIGCONT'));
    await cluster.inEveryIsr(name, sleeper, 30_000);
    expect(await isOther(), 'the controller that slept leads again');
    return verifyLoad(await load.stop(), await readAll(bootstrap, name));
  } finally {
    load.kill();
  }
}

export async function run(note: Note, { startCluster, rounds = 4 }: CaseContext) {
  const cluster = await startCluster();
  try {
    expect(cluster instanceof ZookeeperModeCluster, 'the case needs a cluster in ZooKeeper mode');
    await checkTopics(cluster);
    note(`a controller slept: ${await checkSleeper(cluster)}`);
    await killsUnderLoad(cluster, rounds, note);
  } finally {
    await cluster.stop();
  }
}
