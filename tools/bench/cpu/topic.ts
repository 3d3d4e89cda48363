// The topic of a workload, with a fixed assignment of replicas.
import { expect, until } from '../../conformance/harness/process.ts';
import type { Client } from './clusters.ts';
import type { Endpoint } from './connection.ts';
import { protocol } from './product-code.ts';

const MACHINES = 3;
const READY_WITHIN_MS = 120_000;

/**
 * The broker IDs of a partition, leader first. Broker `id` stands on machine `(id - 1) % 3`, each replica is on another
 * machine, and the partitions of a leader have their followers on all brokers of the other machines.
 */
function replicasOf(partition: number, brokers: number) {
  const leader = partition % brokers;
  const turn = Math.floor(partition / brokers);
  const follower = (machinesAway: number) => (leader + machinesAway + MACHINES * (turn + machinesAway)) % brokers;
  return (brokers < MACHINES ? [leader] : [leader, follower(1), follower(2)]).map((index) => index + 1);
}

/**
 * Creates a topic, and resolves when its leaders serve it. `leaders` has each broker's endpoint and partitions.
 */
export async function createAssignedTopic(
  client: Client,
  {
    name,
    partitions,
    brokers,
    configs,
  }: { name: string; partitions: number; brokers: number; configs: Record<string, string> },
) {
  const admin = await client.connect();
  const describe = () => admin.call(protocol.metadata, { topics: [{ name }], allowAutoTopicCreation: false });
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: replicasOf(partitionIndex, brokers),
  }));
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const endpoints = await until(`${brokers} brokers`, READY_WITHIN_MS, async () => {
    const response = await describe();
    return response.brokers.length === brokers && response.brokers;
  });
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: entries }];
  const { topicId, errorCode, errorMessage } = (await admin.call(protocol.createTopics, { topics })).topics[0]!;
  expect(errorCode === 0, `failed to create topic ${name}: error code ${errorCode}: ${errorMessage}`);
  const leaders = endpoints.map(({ nodeId, host, port }) => ({
    endpoint: { host, port },
    partitions: assignments.filter(({ brokerIds }) => brokerIds[0] === nodeId).map((each) => each.partitionIndex),
  }));
  for (const leader of leaders) await untilServed(client, topicId, leader);
  return {
    topicId,
    leaders,
    /** Throws unless all replicas are in the ISR: a leader without followers would look cheap. */
    async expectFullIsr() {
      for (const { partitionIndex, isrNodes, replicaNodes } of (await describe()).topics[0]!.partitions)
        expect(isrNodes.length === replicaNodes.length, `the ISR of ${name}-${partitionIndex} has shrunk`);
    },
    async remove() {
      const { responses } = await admin.call(protocol.deleteTopics, { topicNames: [name], timeoutMs: READY_WITHIN_MS });
      expect(responses[0]!.errorCode === 0, `failed to delete topic ${name}: error code ${responses[0]!.errorCode}`);
    },
  };
}

async function untilServed(
  client: Client,
  topicId: string,
  { endpoint, partitions }: { endpoint: Endpoint; partitions: number[] },
) {
  const connection = await client.connect(endpoint);
  const topics = [
    { topicId, partitions: partitions.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 })) },
  ];
  await until(`the broker at port ${endpoint.port} to lead its partitions`, READY_WITHIN_MS, async () => {
    const { responses } = await connection.call(protocol.fetch, { maxWaitMs: 0, minBytes: 0, topics });
    return responses[0]?.partitions.every(({ errorCode }) => errorCode === 0);
  });
  connection.close();
}
