// Sends the requests of each group protocol to a group of each type, and compares what becomes of the group.
import { joining, newGroup, noPartitions } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

/** Member IDs. Kafka requires UUIDs in share groups. */
const owner = 'AAAAAAAAAAAAAAAAAAAAAQ';
const intruder = 'AAAAAAAAAAAAAAAAAAAAAg';
/** An assignment of no partitions, with one byte of user data and with none. */
const withUserData = Buffer.from('\0\0\0\0\0\0\0\0\0\x01u', 'latin1').toString('base64');
const withEmptyUserData = Buffer.alloc(10).toString('base64');

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'group-types');
  const requests = requestsOf(broker, topic);
  let count = 0;
  for (const [type, create] of Object.entries(groupsOf(broker, requests))) {
    for (const [request, send] of Object.entries(requests)) {
      // Kafka drops that group from memory without a tombstone, and lists it until the next write.
      if (type === 'an empty streams' && request === 'join of an unknown member') continue;
      const group = await newGroup(broker, `typed-${(count += 1)}`);
      await create(group);
      const { ErrorCode } = await send(group, intruder);
      const { Groups } = await broker.request('ListGroups', 5, {});
      const types = Groups!.filter(({ Group }) => Group === group).map(({ GroupType }) => GroupType);
      broker.record(`${request} to ${type} group`, { ErrorCode, types: types.join() });
      // A later area lists the streams groups.
      for (const member of [owner, intruder]) await requests['streams heartbeat'](group, member, -1);
      await broker.request('DeleteGroups', 2, { Groups: [group] });
    }
  }
}

function requestsOf(broker: RecordingKafkaClient, topic: string) {
  const subtopology = {
    SubtopologyID: '0',
    SourceTopics: [topic],
    SourceTopicRegex: [],
    StateChangelogTopics: [],
    RepartitionSinkTopics: [],
    RepartitionSourceTopics: [],
    CopartitionGroups: [],
  };
  return {
    'consumer heartbeat': (Group: string, MemberID: string, MemberEpoch = 0) =>
      broker.request('ConsumerGroupHeartbeat', 1, {
        Group,
        MemberID,
        MemberEpoch,
        RebalanceTimeoutMillis: 10_000,
        SubscribedTopicNames: ['x'],
        Topics: [],
      }),
    'share heartbeat': (GroupID: string, MemberID: string, MemberEpoch = 0) =>
      broker.request('ShareGroupHeartbeat', 1, { GroupID, MemberID, MemberEpoch, SubscribedTopicNames: ['x'] }),
    'streams heartbeat': (Group: string, MemberID: string, MemberEpoch = 0) =>
      broker.request('StreamsGroupHeartbeat', 0, {
        Group,
        MemberID,
        MemberEpoch,
        RebalanceTimeoutMillis: 10_000,
        ProcessID: MemberID,
        ActiveTasks: [],
        StandbyTasks: [],
        WarmupTasks: [],
        Topology: MemberEpoch === 0 ? { Epoch: 0, Subtopologies: [subtopology] } : null,
      }),
    'share offsets': (GroupID: string) =>
      broker.request('AlterShareGroupOffsets', 0, {
        GroupID,
        Topics: [{ Topic: topic, Partitions: [{ Partition: 0, StartOffset: 0 }] }],
      }),
    'join of an unknown member': (group: string, MemberID: string) =>
      broker.request('JoinGroup', 5, joining(group, { MemberID, ProtocolType: 'other' })),
  };
}

function groupsOf(broker: RecordingKafkaClient, requests: ReturnType<typeof requestsOf>) {
  const joined = (Group: string) => broker.request('JoinGroup', 3, joining(Group));
  const classic = (MemberAssignment: string) => async (Group: string) => {
    const { MemberID, Generation } = await joined(Group);
    await broker.request('SyncGroup', 4, {
      Group,
      Generation,
      MemberID,
      GroupAssignment: [{ MemberID, MemberAssignment }],
    });
  };
  const groups: Record<string, (group: string) => Promise<unknown>> = {
    'a classic': classic(noPartitions),
    'a custom classic': classic(withUserData),
    'an empty-user-data classic': classic(withEmptyUserData),
    'an unsynced classic': joined,
  };
  for (const type of ['consumer', 'share', 'streams'] as const) {
    const heartbeat = requests[`${type} heartbeat`];
    groups[`a ${type}`] = (group: string) => heartbeat(group, owner);
    groups[`an empty ${type}`] = async (group: string) => {
      await heartbeat(group, owner);
      await heartbeat(group, owner, -1);
    };
  }
  return groups;
}
