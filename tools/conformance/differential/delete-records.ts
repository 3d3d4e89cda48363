import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import type { KmsgResponse } from '../harness/differential/kafka-protocol/kmsg-responses.ts';
import { newProducer } from '../harness/differential/kafka-protocol/producer-ids.ts';
import { recordBatch } from '../harness/differential/kafka-protocol/record-batch.ts';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.ts';
import { newTopic, offsetOf, recordsTo } from '../harness/differential/kafka-protocol/topics.ts';
import { expect, until } from '../harness/process.ts';
import { readProperties } from '../harness/properties.ts';

export const title =
  'Apache Kafka and Milena respond alike to DeleteRecords while a follower is paused, and after a crash';
export const needs = ['kcat', 'kafkaTools', 'rawClient'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const topic = 'trimmed';
const boundMs = 90_000;
const REQUEST_TIMED_OUT = 7;
/** The attribute of a transactional batch. */
const TRANSACTIONAL = 0x10;

const deletion = (Topic: string, Offset: number, TimeoutMillis: number) => ({
  TimeoutMillis,
  Topics: [{ Topic, Partitions: [{ Partition: 0, Offset }] }],
});

function expectAlike(reference: object, responses: object, note: Note) {
  const expected = JSON.stringify(reference);
  expect(JSON.stringify(responses) === expected, `Kafka: ${expected}\nMilena: ${JSON.stringify(responses)}`);
  note(expected);
}

/** Returns the error code, or the low watermark, of each request by its name. `signal` signals the third broker. */
async function responsesOf(bootstrap: string, signal: (signal: NodeJS.Signals) => void) {
  const leader = new RecordingKafkaClient(bootstrap.split(',')[0]!, '');
  const send = async <Api extends 'CreateTopics' | 'DeleteRecords' | 'Produce'>(
    api: Api,
    version: number,
    body: object,
  ): Promise<KmsgResponse<Api>['Topics'][0]> =>
    (await leader.request(api, version, body, { timeoutMs: boundMs })).Topics?.[0];
  const deleteBefore = async (Offset: number, TimeoutMillis: number) => {
    const [{ ErrorCode, LowWatermark }] = (await send('DeleteRecords', 2, deletion(topic, Offset, TimeoutMillis)))
      .Partitions;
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

async function compareWithPausedFollower(note: Note) {
  const kafka = await startApacheKafka({ nodes: 3 });
  const signalKafka = (signal: NodeJS.Signals) => process.kill(kafka.nodes[2]!.pid, signal);
  const reference = await responsesOf(kafka.address, signalKafka).finally(kafka.stop);
  expect(reference.paused === `error ${REQUEST_TIMED_OUT}`, `Kafka did not wait: ${reference.paused}`);
  // A fenced follower does not delay DeleteRecords, so the paused broker must stay unfenced for as long as in Kafka.
  const milena = await startCombinedNodes({ set: { 'broker.fast.fencing.timeout.ms': '0' } });
  const signalMilena = (signal: NodeJS.Signals) => milena.signal('broker', 3, signal);
  const responses = await responsesOf(milena.bootstrap, signalMilena).finally(() => milena.stop());
  expectAlike(reference, responses, note);
}

/** The fields that this case reads in a response, or in its only partition. */
interface Outcome {
  ErrorCode: number;
  ProducerID?: number;
  ProducerEpoch?: number;
  Offset?: number;
  BaseOffset?: number;
}

/** Repeats a request about one partition, or about none, until it succeeds. Returns that part of the response. */
function untilSuccess(
  broker: RecordingKafkaClient,
  api: 'DeleteRecords' | 'InitProducerID' | 'ListOffsets' | 'Produce',
  version: number,
  body: object,
) {
  return until(`${api} to succeed`, boundMs, async () => {
    const response: Outcome & { Topics?: [{ Partitions: [Outcome, ...Outcome[]] }, ...unknown[]] } =
      await broker.request(api, version, body);
    const result = response.Topics?.[0].Partitions[0] ?? response;
    return result.ErrorCode === 0 && result;
  });
}

/** Produces a batch of a transaction that stays open, and deletes its first record. Returns the Produce request. */
async function produceAndDeleteIntoBatch(broker: RecordingKafkaClient, name: string) {
  const TransactionalID = 'open';
  await broker.request('FindCoordinator', 4, { CoordinatorType: 1, CoordinatorKeys: [TransactionalID] });
  const init = { ...newProducer, TransactionalID, TransactionTimeoutMillis: timeoutMs };
  const { ProducerID: producerId, ProducerEpoch: producerEpoch } = await untilSuccess(
    broker,
    'InitProducerID',
    4,
    init,
  );
  const batch = recordBatch(['a', 'b', 'c'], {
    attributes: TRANSACTIONAL,
    producerId: producerId!,
    producerEpoch: producerEpoch!,
    baseSequence: 0,
  });
  const produce = { ...recordsTo(name, batch), TransactionID: TransactionalID };
  await untilSuccess(broker, 'Produce', 12, produce);
  await untilSuccess(broker, 'DeleteRecords', 2, deletion(name, 1, boundMs));
  return produce;
}

/** Returns what a single broker knows of a partly deleted batch after `crash`, which also restarts it. */
async function stateAfterCrash(address: string, crash: () => Promise<void>) {
  const broker = new RecordingKafkaClient(address, '');
  try {
    const { topic: name } = await newTopic(broker, topic);
    const produce = await produceAndDeleteIntoBatch(broker, name);
    await crash();
    const offset = async (timestamp: number, IsolationLevel: number) =>
      (await untilSuccess(broker, 'ListOffsets', 8, offsetOf(name, timestamp, [0], { IsolationLevel }))).Offset!;
    const logStartOffset = await offset(-2, 0);
    return {
      logStartOffset,
      // Kafka's last stable offset is below the log start offset here, and Milena's is equal to it.
      hasCommittedRecords: (await offset(-1, 1)) > logStartOffset,
      offsetOfRetry: (await untilSuccess(broker, 'Produce', 12, produce)).BaseOffset,
      logEndOffset: await offset(-1, 0),
    };
  } finally {
    broker.close();
  }
}

/** Both brokers store the log start offset only periodically, and a crash before that undoes the deletion. */
function untilCheckpointed(logDirectory: string) {
  const checkpoint = join(logDirectory, 'log-start-offset-checkpoint');
  const entry = new RegExp(`^${topic}\\S* 0 1$`, 'm');
  return until('the checkpoint', boundMs, () => existsSync(checkpoint) && entry.test(readFileSync(checkpoint, 'utf8')));
}

async function compareAfterCrash(note: Note) {
  const kafka = await startApacheKafka({ set: { 'log.flush.start.offset.checkpoint.interval.ms': '100' } });
  const node = kafka.nodes[0]!;
  const reference = await stateAfterCrash(kafka.address, async () => {
    await untilCheckpointed(node.data);
    await node.kill();
    await node.start();
    await node.isReady();
  }).finally(kafka.stop);
  const set = {
    'log.flush.offset.checkpoint.interval.ms': '100',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  };
  const milena = await startCombinedNodes({ count: 1, set });
  const state = await stateAfterCrash(milena.bootstrap, async () => {
    await untilCheckpointed(readProperties(milena.configFile('broker', 1))['log.dirs']!);
    await milena.killAndRestart('broker', 1);
    await milena.isReady('broker', 1, boundMs);
  }).finally(() => milena.stop());
  expectAlike(reference, state, note);
}

export async function run(note: Note) {
  await compareWithPausedFollower(note);
  await compareAfterCrash(note);
}
