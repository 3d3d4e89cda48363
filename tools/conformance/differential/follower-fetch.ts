import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import type { KmsgUuid, KmsgResponse } from '../harness/differential/kafka-protocol/kmsg-responses.ts';
import { recordBatch } from '../harness/differential/kafka-protocol/record-batch.ts';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.ts';
import { fetching, offsetOf, recordsTo } from '../harness/differential/kafka-protocol/topics.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'leaders and followers of Apache Kafka and Milena respond alike to a consumer’s Fetch (KIP-392)';
export const needs = ['kcat', 'kafkaTools', 'rawClient'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const topic = 'nearby';
const boundMs = 90_000;
/** The replica id of Kafka's replica verification tool. Fetch v15 moved it to another field. */
const debuggingId = -2;
const debugging = (version: number) => ({
  ReplicaID: debuggingId,
  ...(version >= 15 && { ReplicaState: { ID: debuggingId, Epoch: -1 } }),
});
const set = (properties: Record<string, string>) => ({
  'broker.rack': `rack-${properties['node.id']}`,
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
  // The paused broker must stay in the ISR.
  'broker.session.timeout.ms': '300000',
  'broker.fast.fencing.timeout.ms': '0',
  'replica.lag.time.max.ms': '300000',
});

/** The Fetch requests by name, for a log from offset 1 to 4 whose high watermark is 2. */
function fetches(TopicID: KmsgUuid) {
  const offsets = [0, 1, 2, 3, 4, 5];
  const senders = [
    ...[4, 10].map((version) => ({ version, Rack: '' })),
    ...[11, 12, 17].flatMap((version) => ['', 'rack-1', 'rack-2', 'elsewhere'].map((Rack) => ({ version, Rack }))),
  ];
  const variations = [{}, { IsolationLevel: 1 }, { epoch: 0 }, { epoch: 1 }];
  return senders.flatMap(({ version, Rack }) =>
    offsets.flatMap((offset) =>
      [...variations, debugging(version)].map((more) => ({
        name: `v${version}, rack '${Rack}', offset ${offset}, ${JSON.stringify(more)}`,
        version,
        body: fetching({ Topic: topic, TopicID }, offset, { Rack, ...more }),
      })),
    ),
  );
}

/** What a consumer uses of a response. */
function summaryOf({ Topics, failure, ErrorCode: requestError }: KmsgResponse<'Fetch'>) {
  const Partitions = Topics?.[0]?.Partitions;
  if (Partitions === undefined) return `no partition: ${failure ?? requestError}`;
  const { ErrorCode, HighWatermark, LastStableOffset, LogStartOffset, PreferredReadReplica, RecordBatches } =
    Partitions[0];
  const bytes = Buffer.from(RecordBatches ?? '', 'base64').length;
  return JSON.stringify({ ErrorCode, HighWatermark, LastStableOffset, LogStartOffset, PreferredReadReplica, bytes });
}

/**
 * The one intended difference (differences-from-kafka.md): a follower sends a consumer without a rack and a leader epoch
 * to the leader, as Kafka's followers do up to Fetch v10. No leader names a follower to it, so its metadata is stale.
 */
const referenceNameOf = (name: string) =>
  /ReplicaID|epoch/.test(name) ? name : name.replace(/^follower, v1[1-9], rack ''/, "follower, v10, rack ''");

/** Brings brokers 1 (the leader) and 2 into the state that `fetches` describes, and returns the topic id. */
async function prepare(leader: RecordingKafkaClient, follower: RecordingKafkaClient, pauseThird: () => void) {
  const assigned = {
    NumPartitions: -1,
    ReplicationFactor: -1,
    ReplicaAssignment: [{ Partition: 0, Replicas: [1, 2, 3] }],
  };
  const { TopicID } = await until('the topic to be created', boundMs, async () => {
    const body = { TimeoutMillis: boundMs, Topics: [{ Topic: topic, ...assigned }] };
    const { Topics } = await leader.request('CreateTopics', 7, body, { timeoutMs: boundMs });
    return Topics?.[0].ErrorCode === 0 && Topics[0];
  });
  const expectOffset = (broker: RecordingKafkaClient, timestamp: number, offset: number, more = {}) =>
    until(`ListOffsets ${timestamp} to return ${offset} at ${broker.address}`, boundMs, async () => {
      const { Topics } = await broker.request('ListOffsets', 8, offsetOf(topic, timestamp, [0], more));
      return Topics?.[0].Partitions[0].Offset === offset;
    });
  const appendToLeader = (value: string) =>
    leader.request('Produce', 9, recordsTo(topic, recordBatch([value]), { acks: 1 }));
  await expectOffset(leader, -1, 0);
  for (const value of ['a', 'b']) await appendToLeader(value);
  await expectOffset(leader, -1, 2);
  await leader.request('DeleteRecords', 2, {
    TimeoutMillis: 5_000,
    Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset: 1 }] }],
  });
  await expectOffset(follower, -2, 1, { ReplicaID: debuggingId });
  pauseThird();
  for (const value of ['c', 'd']) await appendToLeader(value);
  // The leader knows that the follower has the whole log once it names that follower for the log end offset.
  await until('the follower to copy the uncommitted records', boundMs, async () => {
    const { Topics } = await leader.request('Fetch', 12, fetching({ Topic: topic }, 4, { Rack: 'rack-2' }));
    return Topics?.[0].Partitions[0].PreferredReadReplica === 2;
  });
  return TopicID;
}

/** Returns the summaries of the responses of the leader and of a follower, by request name. */
async function responsesOf(bootstrap: string, pauseThird: () => void) {
  const brokers = bootstrap
    .split(',')
    .slice(0, 2)
    .map((address) => new RecordingKafkaClient(address, ''));
  try {
    const responses = new Map<string, string>();
    for (const { name, version, body } of fetches(await prepare(brokers[0]!, brokers[1]!, pauseThird)))
      for (const [index, role] of ['leader', 'follower'].entries())
        responses.set(
          `${role}, ${name}`,
          summaryOf(await brokers[index]!.request('Fetch', version, body, { timeoutMs: boundMs })),
        );
    return responses;
  } finally {
    for (const broker of brokers) broker.close();
  }
}

export async function run(note: Note) {
  const kafka = await startApacheKafka({ nodes: 3, set });
  const reference = await responsesOf(kafka.address, () => process.kill(kafka.nodes[2]!.pid, 'SIGSTOP')).finally(
    kafka.stop,
  );
  const milena = await startCombinedNodes({ set });
  try {
    const responses = await responsesOf(milena.bootstrap, () => milena.signal('broker', 3, 'SIGSTOP'));
    const differences = [...responses].flatMap(([name, response]) => {
      const expected = reference.get(referenceNameOf(name));
      return response === expected ? [] : [`${name}\n  Kafka  ${expected}\n  Milena ${response}`];
    });
    expect(
      differences.length === 0,
      `${differences.length} of ${reference.size} responses differ:\n${differences.join('\n')}`,
    );
    note(`${reference.size} responses compared`);
  } finally {
    milena.signal('broker', 3, 'SIGCONT');
    await milena.stop();
  }
}
