import { performance } from 'node:perf_hooks';
import kafkajs from 'kafkajs';
import { startApacheKafka } from '../conformance/harness/apache-kafka.mjs';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { spread, until } from '../conformance/harness/process.mjs';

export const title = 'topics of 500 partitions with three replicas on three brokers, until each partition has a leader';

const topics = 10;
const ledWithinMs = 60_000;
const numPartitions = 500;

/** Whether each partition has a leader; a broker of Apache Kafka may not know the topic yet. */
async function isLed(admin, topic) {
  const metadata = await admin.fetchTopicMetadata({ topics: [topic] }).catch(() => ({ topics: [] }));
  const partitions = metadata.topics.flatMap((each) => each.partitions);
  return partitions.filter(({ leader }) => leader >= 0).length === numPartitions;
}

/** Creates the topics one after the other, the first one to warm up. */
async function createAll(bootstrap) {
  const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  const acknowledged = [];
  const led = [];
  for (let index = 0; index <= topics; index += 1) {
    const began = performance.now();
    const topic = `many-${index}`;
    await admin.createTopics({ topics: [{ topic, numPartitions, replicationFactor: 3 }], waitForLeaders: false });
    acknowledged.push(performance.now() - began);
    await until('a leader of each partition', ledWithinMs, () => isLed(admin, topic));
    led.push(performance.now() - began);
  }
  await admin.disconnect();
  const total = (took) => Math.round(took.slice(1).reduce((sum, each) => sum + each, 0));
  return [
    `${topics * numPartitions} partitions: acknowledged in ${total(acknowledged)} ms, led after ${total(led)} ms`,
    `a topic acknowledged: ${spread(acknowledged.slice(1))}; led: ${spread(led.slice(1))}`,
  ];
}

export async function run(print) {
  const cluster = await startCluster({ controllers: 3 });
  await createAll(cluster.bootstrap)
    .then((lines) => lines.forEach((line) => print(`Milena: ${line}`)))
    .finally(() => cluster.stop());
  const missing = await unmet(['kafkaTools']);
  if (missing !== undefined) return print(`Apache Kafka: skipped: ${missing}`);
  const kafka = await startApacheKafka({ nodes: 3, javaOptions: [] });
  await createAll(kafka.address)
    .then((lines) => lines.forEach((line) => print(`Apache Kafka: ${line}`)))
    .finally(() => kafka.stop());
}
