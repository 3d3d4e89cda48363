import {
  alterClientQuotasRpc,
  alterPartitionReassignmentsRpc,
  alterUserScramCredentialsRpc,
  createPartitionsRpc,
  createTopicsRpc,
  deleteTopicsRpc,
  incrementalAlterConfigsRpc,
  unregisterBrokerRpc,
  updateFeaturesRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import { TestCluster, topicRequest } from './testing/test-cluster';

const CALL = { callId: 'OzNYGJBrTPWiBNZpsvGO3w' };
const requested = { principal: 'User:alice', timeoutMs: 1000, validateOnly: false };

interface RepeatedChange {
  /** Sends the change to a controller. Returns the response as JSON, or the error name. */
  send(cluster: TestCluster, nodeId: number): Promise<string>;
}

function change<Request, Response>(rpc: Rpc<Request, Response>, request: Request): RepeatedChange {
  return {
    async send(cluster, nodeId) {
      const response = await cluster.send(nodeId, rpc, request, CALL);
      return JSON.stringify(response);
    },
  };
}

/** Every change that a broker or a gateway forwards, in a cluster of brokers 1 to 3 and a topic `orders` of one partition. */
const CHANGES: Readonly<Record<string, RepeatedChange>> = {
  CreateTopics: change(createTopicsRpc, topicRequest('new')),
  DeleteTopics: change(deleteTopicsRpc, { ...requested, topics: [{ name: 'orders' }] }),
  CreatePartitions: change(createPartitionsRpc, {
    ...requested,
    topics: [{ name: 'orders', count: 2, assignments: undefined }],
  }),
  IncrementalAlterConfigs: change(incrementalAlterConfigsRpc, {
    ...requested,
    resources: [
      {
        resource: { type: 'TOPIC', name: 'orders' },
        changes: [{ name: 'retention.ms', operation: 'SET', value: '5000' }],
      },
    ],
  }),
  AlterPartitionReassignments: change(alterPartitionReassignmentsRpc, {
    ...requested,
    allowReplicationFactorChange: true,
    topics: [{ name: 'orders', partitions: [{ partition: 0, target: [3, 2] }] }],
  }),
  UpdateFeatures: change(updateFeaturesRpc, {
    ...requested,
    updates: [{ name: 'eligible.leader.replicas.version', level: 0, upgradeType: 'SAFE_DOWNGRADE' }],
  }),
  UnregisterBroker: change(unregisterBrokerRpc, { ...requested, brokerId: 3 }),
  AlterClientQuotas: change(alterClientQuotasRpc, {
    ...requested,
    entries: [{ entity: { user: 'alice' }, alterations: [{ key: 'producer_byte_rate', value: 1000 }] }],
  }),
  AlterUserScramCredentials: change(alterUserScramCredentialsRpc, {
    ...requested,
    deletions: [],
    upsertions: [
      {
        user: 'alice',
        mechanism: 'SCRAM-SHA-256',
        iterations: 4096,
        salt: Buffer.from('a'),
        storedKey: Buffer.from('b'),
        serverKey: Buffer.from('c'),
      },
    ],
  }),
};

async function clusterWithOrders(): Promise<TestCluster> {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(101, brokerId);
  await cluster.createTopic(101, 'orders');
  return cluster;
}

describe.each(Object.entries(CHANGES))('%s, whose controller loses leadership before it responds', (_, { send }) => {
  it('is applied once when retried on the next controller, which returns the original response', async () => {
    const cluster = await clusterWithOrders();
    const undisturbed = await clusterWithOrders();
    const expected = await undisturbed.time.resolve(send(undisturbed, 101));
    cluster.quorum.autoCommit = false;
    const first = send(cluster, 101);
    await cluster.time.advance(5);
    const appended = cluster.quorum.batches.length;
    cluster.quorum.elect(102);
    cluster.quorum.autoCommit = true;
    expect(await cluster.time.resolve(first)).toContain('REQUEST_TIMED_OUT');
    const again = await cluster.time.resolve(send(cluster, 102));
    expect(withoutOffsets(again)).toBe(withoutOffsets(expected));
    expect(cluster.quorum.batches.slice(appended).some(({ callId }) => callId !== undefined)).toBe(false);
  });
});

it('returns the original topic id to a retried creation', async () => {
  const cluster = await clusterWithOrders();
  const create = () => cluster.time.resolve(cluster.send(101, createTopicsRpc, topicRequest('new'), CALL));
  const first = await create();
  expect(await create()).toEqual(first);
  const topicId = cluster.controller(101).committedImage().topicByName('new')?.id;
  expect(first).toMatchObject({ response: { topics: [{ result: { value: { topicId } } }] } });
});

/** Masks offsets, which differ because of leader change batches, and topic ids. */
function withoutOffsets(response: string): string {
  return response.replaceAll(/"(metadataOffset)":\d+/g, '"$1":0').replaceAll(/"topicId":"[\w-]+"/g, '"topicId":""');
}
