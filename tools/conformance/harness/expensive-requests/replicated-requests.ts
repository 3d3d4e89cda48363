// The Kafka requests that cause the most traffic between nodes: calls to the controller, metadata batches, replica fetches
// and AlterPartition.
import type { Api, Fields, MessageInput } from '@milena/kafka-protocol';
import { recordBatch } from '../differential/kafka-protocol/record-batch.ts';
import { expect, until } from '../process.ts';
import type { KafkaProtocol, KafkaConnection } from '../request-costs/kafka-connection.ts';
import { requestBuilder } from '../request-costs/largest-requests.ts';
import { CHANGES_MAX } from '../request-costs/valid-values.ts';
import type { ExpensiveRequest } from './expensive-request.ts';
import { times } from './times.ts';

interface Replicas {
  protocol: KafkaProtocol;
  connection: KafkaConnection;
  leader: number;
  follower: number;
}

const NAME = 'large';
const NO_TOPIC_ID = 'A'.repeat(22);
const timeoutMs = 60_000;
/** Slightly less than the elements that a Produce request may have. */
const PRODUCE_ENTRIES = 24_980;
const ALL = '10,000 partitions';

/** The error codes of a response, at any depth. */
const errorsIn = (value: unknown): unknown[] =>
  typeof value !== 'object' || value === null || Buffer.isBuffer(value)
    ? []
    : Object.entries(value).flatMap(([key, each]: [string, unknown]) =>
        key === 'errorCode' && each !== 0 ? [each] : errorsIn(each),
      );

/** Returns a function that sends a request, and throws if its response has an error code. */
function checkedCalls(connection: KafkaConnection) {
  return async function call<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    body: MessageInput<Request>,
  ) {
    const response = await connection.call(api, body);
    const errors = errorsIn(response);
    expect(errors.length === 0, `${api.name} returned the errors ${[...new Set(errors)]}`);
    return response;
  };
}

/**
 * Returns the requests, which must be sent in order. `connection` leads to the broker `leader`. Each `send` resolves when
 * the follower has done its part too.
 */
export function replicatedRequests({ protocol, connection, leader, follower }: Replicas): ExpensiveRequest[] {
  const call = checkedCalls(connection);
  let topicId: string;
  const sendProduce = (count: number, indexOf: (index: number) => number) => {
    const records = recordBatch(['x']);
    const partitionData = times(count, (index) => ({ index: indexOf(index), records }));
    return call(protocol.produce, { acks: -1, timeoutMs, topicData: [{ topicId, partitionData }] });
  };
  const fetch = () => {
    const partitions = times(CHANGES_MAX, (partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }));
    return call(protocol.fetch, { maxWaitMs: 0, minBytes: 0, topics: [{ topicId, partitions }] });
  };
  const reassign = async (replicas: number[]) => {
    const partitions = times(CHANGES_MAX, (partitionIndex) => ({ partitionIndex, replicas }));
    await call(protocol.alterPartitionReassignments, { timeoutMs, topics: [{ name: NAME, partitions }] });
    await until('the reassignments to complete', 180_000, async () => {
      const { topics } = await call(protocol.listPartitionReassignments, { timeoutMs, topics: null });
      return topics.length === 0;
    });
  };
  const createLargestTopic = async () => {
    const assignments = times(CHANGES_MAX, (partitionIndex) => ({ partitionIndex, brokerIds: [leader, follower] }));
    const topic = { name: NAME, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
    ({ topicId } = (await call(protocol.createTopics, { timeoutMs, validateOnly: false, topics: [topic] })).topics[0]!);
    // The follower creates this log last.
    await sendProduce(1, () => CHANGES_MAX - 1);
  };
  const elect = () => {
    const topicPartitions = [{ topic: NAME, partitions: times(CHANGES_MAX, (index) => index) }];
    return call(protocol.electLeaders, { timeoutMs, electionType: 0, topicPartitions });
  };
  const filled = (api: Api, list: string) => ({
    api: api.name,
    request: `10,000 \`${list}\``,
    send() {
      const build = requestBuilder({ api, version: api.versions.max, existing: { name: NAME, topicId } });
      const filling = { name: (index: number) => `name-${index}`, isDistinct: true };
      return call(api, build({ path: [list], count: CHANGES_MAX, filling }));
    },
  });
  return [
    filled(protocol.createAcls, 'creations'),
    { api: 'CreateTopics', request: ALL, send: createLargestTopic },
    { api: 'Produce', request: '24,980 batches for one partition', send: () => sendProduce(PRODUCE_ENTRIES, () => 0) },
    { api: 'Produce', request: ALL, send: () => sendProduce(CHANGES_MAX, (index) => index) },
    { api: 'Fetch', request: ALL, send: fetch },
    { api: 'AlterPartitionReassignments', request: `${ALL} lose a replica`, send: () => reassign([leader]) },
    {
      api: 'AlterPartitionReassignments',
      request: `${ALL} get a replica`,
      send: () => reassign([follower, leader]),
    },
    { api: 'ElectLeaders', request: ALL, send: elect },
    {
      api: 'DeleteTopics',
      request: ALL,
      send: () => call(protocol.deleteTopics, { timeoutMs, topics: [{ name: NAME, topicId: NO_TOPIC_ID }] }),
    },
  ];
}
