import { once } from 'node:events';
import { connect } from 'node:net';
import {
  consumerGroupHeartbeat,
  consumerSubscription,
  joinGroup,
  leaveGroup,
  shareGroupHeartbeat,
  streamsGroupHeartbeat,
  syncGroup,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@milena/kafka-protocol';
import { parseSeed } from '@milena/seed';
import { Cluster } from '../cluster/cluster';
import { expireMembers } from '../faults/expire-members';
import { untilCoordinated, waitForGroup } from './groups';
import { deleteEmptyGroups } from './reset';
import { createTopics } from './topics';

const TOPICS = ['orders', 'orders.retry', 'idle'];
let cluster: Cluster;

beforeAll(async () => {
  const withRecord = { partitions: 1, messages: [{ value: 'a' }] };
  const options = { topics: { orders: withRecord, 'orders.retry': withRecord, idle: { partitions: 1 } } };
  cluster = new Cluster(options);
  await cluster.start();
  await createTopics(cluster, parseSeed(options).topics);
  await untilCoordinated(cluster);
  cluster.admitClients();
}, 60_000);
afterAll(() => cluster.stop());

/** Sends a request through a socket, as a client does. */
async function send<A extends Api>(api: A, apiVersion: number, body: RequestInputOf<A>): Promise<ResponseOf<A>> {
  const request = api.encodeRequest({ apiVersion, correlationId: 0, clientId: 'spec' }, body);
  const size = Buffer.alloc(4);
  size.writeInt32BE(request.length);
  const socket = connect(Number(cluster.broker(1).address.split(':')[1]), '127.0.0.1');
  socket.write(Buffer.concat([size, request]));
  const [response] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  const decoded = api.decodeResponse(apiVersion, response.subarray(4)).body;
  expect(decoded).toMatchObject({ errorCode: 0 });
  return decoded as ResponseOf<A>;
}

/** Each joins a group, and resolves to the function that leaves it. */
const JOINS = {
  async classic(groupId: string, topics = TOPICS) {
    const protocols = [{ name: 'range', metadata: consumerSubscription.encode(0, { topics }) }];
    const join = { groupId, memberId: '', sessionTimeoutMs: 30_000, protocolType: 'consumer', protocols };
    const { memberId, generationId } = await send(joinGroup, 0, join);
    await send(syncGroup, 0, { groupId, memberId, generationId, assignments: [] });
    return () => send(leaveGroup, 0, { groupId, memberId });
  },
  async consumer(groupId: string) {
    const member = { groupId, memberId: 'm', rebalanceTimeoutMs: 60_000 };
    await send(consumerGroupHeartbeat, 1, {
      ...member,
      memberEpoch: 0,
      subscribedTopicNames: TOPICS,
      topicPartitions: [],
    });
    return () => send(consumerGroupHeartbeat, 1, { ...member, memberEpoch: -1 });
  },
  async streams(groupId: string) {
    const member = { groupId, endpointInformationEpoch: 0, memberId: 'm', rebalanceTimeoutMs: 60_000 };
    const none = {
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
    };
    const subtopologies = [{ ...none, subtopologyId: '0', sourceTopics: TOPICS, copartitionGroups: [] }];
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const topology = { epoch: 0, subtopologies };
    await send(streamsGroupHeartbeat, 0, { ...member, ...tasks, memberEpoch: 0, processId: 'p', topology });
    return () => send(streamsGroupHeartbeat, 0, { ...member, memberEpoch: -1 });
  },
};

async function commit(groupId: string, topic: string, offset = 1): Promise<void> {
  const offsets = [{ topic, partitions: [{ partition: 0, offset, metadata: '' }] }];
  expect(await cluster.anyServer.context.groups.commitWithoutMember(groupId, offsets)).toBe('NONE');
}

const caughtUp = (groupId: string) => waitForGroup(cluster, groupId, { lag: 0 }, 20);
const STUCK = /a lag of 1 and 0 members\n {2}orders\.retry-0: lag 1, no committed offset\n/;

describe('waitForGroup with a lag of 0', () => {
  it.each(Object.entries(JOINS))(
    'counts a topic on which a %s member left before its first commit',
    async (id, join) => {
      await (
        await join(id)
      )();
      await commit(id, 'orders');
      await expect(caughtUp(id)).rejects.toThrow(STUCK);
      await commit(id, 'orders.retry');
      expect(await caughtUp(id)).toMatchObject({ state: 'Empty', lag: 0 });
    },
  );

  it('counts the topics of a member that was expired', async () => {
    await commit('expired', 'orders');
    await JOINS.classic('expired');
    await expireMembers(cluster, 'expired', {});
    await expect(caughtUp('expired')).rejects.toThrow(STUCK);
  });

  it('counts the topics of a share group', async () => {
    const join = { groupId: 'share', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['orders.retry'] };
    await send(shareGroupHeartbeat, 1, join);
    await expect(caughtUp('share')).rejects.toThrow(/orders\.retry-0: lag 1, no committed offset/);
  });

  it('does not take an offset beyond the end for progress', async () => {
    await commit('beyond', 'orders', 5);
    await expect(caughtUp('beyond')).rejects.toThrow(/an unknown lag[^]*orders-0: lag unknown/);
  });

  it('forgets the topics of former members at a reset, and needs no commit in an empty partition', async () => {
    await (
      await JOINS.classic('lingering')
    )();
    await JOINS.classic('lingering', ['idle']);
    await expect(caughtUp('lingering')).rejects.toThrow(/a lag of 2/);
    await deleteEmptyGroups(cluster);
    expect(await caughtUp('lingering')).toMatchObject({ state: 'Stable', lag: 0 });
  });
});
