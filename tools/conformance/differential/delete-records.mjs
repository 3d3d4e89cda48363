import { startApacheKafka } from '../harness/apache-kafka.mjs';
import { startCombinedNodes } from '../harness/combined-nodes.mjs';
import { recordBatch } from '../harness/differential/kafka-protocol/record-batch.mjs';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.mjs';
import { recordsTo } from '../harness/differential/kafka-protocol/topics.mjs';
import { expect, until } from '../harness/process.mjs';

export const title = 'Apache Kafka and Milena respond alike to DeleteRecords while a follower is paused';
export const needs = ['kcat', 'kafkaTools', 'rawClient'];
export const tier = 'rotation';
export const timeoutMs = 400_000;
export const covers = ['libs/server/replica-manager/src/partition/', 'libs/server/kafka-apis/src/records/'];

const topic = 'trimmed';
const boundMs = 90_000;
const REQUEST_TIMED_OUT = 7;

/** Returns the error code, or the low watermark, of each request by its name. `signal` signals the third broker. */
async function responsesOf(bootstrap, signal) {
  const leader = new RecordingKafkaClient(bootstrap.split(',')[0], '');
  const send = async (api, version, body) =>
    (await leader.request(api, version, body, { timeoutMs: boundMs })).Topics?.[0];
  const deleteBefore = async (Offset, TimeoutMillis) => {
    const body = { TimeoutMillis, Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset }] }] };
    const [{ ErrorCode, LowWatermark }] = (await send('DeleteRecords', 2, body)).Partitions;
    return ErrorCode === 0 ? `low watermark ${LowWatermark}` : `error ${ErrorCode}`;
  };
  try {
    const ReplicaAssignment = [{ Partition: 0, Replicas: [1, 2, 3] }];
    const Topics = [{ Topic: topic, NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment }];
    await until('the topic to be created', boundMs, async () => {
      return (await send('CreateTopics', 7, { TimeoutMillis: boundMs, Topics }))?.ErrorCode === 0;
    });
    await until('the records to be replicated', boundMs, async () => {
      const produced = await send('Produce', 9, recordsTo(topic, recordBatch(['a', 'b', 'c', 'd']), { acks: -1 }));
      return produced?.Partitions[0].ErrorCode === 0;
    });
    const running = await deleteBefore(1, 30_000);
    signal('SIGSTOP');
    const paused = await deleteBefore(2, 500);
    const alreadyDeleted = await deleteBefore(1, 500);
    const negativeTimeout = await deleteBefore(3, -1);
    signal('SIGCONT');
    return { running, paused, alreadyDeleted, negativeTimeout, resumed: await deleteBefore(3, 30_000) };
  } finally {
    signal('SIGCONT');
    leader.close();
  }
}

export async function run(note) {
  const kafka = await startApacheKafka({ nodes: 3 });
  const signalKafka = (signal) => process.kill(kafka.nodes[2].pid, signal);
  const reference = await responsesOf(kafka.address, signalKafka).finally(kafka.stop);
  expect(reference.paused === `error ${REQUEST_TIMED_OUT}`, `Kafka did not wait: ${reference.paused}`);
  // A fenced follower does not delay DeleteRecords, so the paused broker must stay unfenced for as long as in Kafka.
  const milena = await startCombinedNodes({ set: { 'broker.fast.fencing.timeout.ms': '0' } });
  const signalMilena = (signal) => milena.signal('broker', 3, signal);
  const responses = await responsesOf(milena.bootstrap, signalMilena).finally(() => milena.stop());
  const expected = JSON.stringify(reference);
  expect(JSON.stringify(responses) === expected, `Kafka: ${expected}\nMilena: ${JSON.stringify(responses)}`);
  note(expected);
}
