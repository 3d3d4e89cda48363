// A classic group, a group of KIP-848 and a streams group, each with a member and an offset; and a deleted group.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { joining, noPartitions } from '../../differential/kafka-protocol/groups.ts';
import { until } from '../../process.ts';
import { DAY_MS, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const TOPIC = 'consumed';
const NO_TASKS = { ActiveTasks: [], StandbyTasks: [], WarmupTasks: [] };

function commit(stored: StoredCluster, member, Offset: number) {
  const Partitions = [{ Partition: 0, Offset, LeaderEpoch: -1, Metadata: member.Group }];
  return stored.request('OffsetCommit', 9, { ...member, Topics: [{ Topic: TOPIC, Partitions }] });
}

async function joinClassic(stored: StoredCluster) {
  const more = { InstanceID: 'static', SessionTimeoutMillis: DAY_MS };
  const { MemberID, Generation } = await stored.request('JoinGroup', 5, joining('classic', more));
  const member = { Group: 'classic', MemberID, Generation, InstanceID: 'static' };
  await stored.request('SyncGroup', 4, { ...member, GroupAssignment: [{ MemberID, MemberAssignment: noPartitions }] });
  return member;
}

/** Sends heartbeats until a response has an assignment. */
async function join(stored: StoredCluster, { api, Group, first, isAssigned }) {
  const member = { Group, MemberID: 'member' };
  let response = await stored.request(api, 1, { ...member, MemberEpoch: 0, RebalanceTimeoutMillis: DAY_MS, ...first });
  await until(`an assignment in ${Group}`, WITHIN_MS, async () => {
    if (isAssigned(response)) return true;
    response = await stored.request(api, 1, { ...member, MemberEpoch: response.MemberEpoch });
    return false;
  });
  return { ...member, Generation: response.MemberEpoch };
}

export async function write(stored: StoredCluster) {
  await stored.createTopic(TOPIC);
  await stored.produce(TOPIC, ['a', 'b', 'c']);
  const consumer = await join(stored, {
    api: 'ConsumerGroupHeartbeat',
    Group: 'consumer',
    first: { SubscribedTopicRegex: 'consume.', Topics: [] },
    isAssigned: ({ Assignment }) => Assignment?.Topics?.length === 1,
  });
  const Topology = { Epoch: 0, Subtopologies: [{ SubtopologyID: '0', SourceTopics: [TOPIC] }] };
  const streams = await join(stored, {
    api: 'StreamsGroupHeartbeat',
    Group: 'streams',
    first: { ProcessID: 'process', Topology, ...NO_TASKS },
    isAssigned: ({ ActiveTasks }) => ActiveTasks?.length === 1,
  });
  const members = [await joinClassic(stored), consumer, streams];
  for (const member of [...members, { Group: 'deleted', Generation: -1 }]) await commit(stored, member, 1);
  await stored.request('DeleteGroups', 2, { Groups: ['deleted'] });
  return { members };
}

export async function check(stored: StoredCluster, { members }) {
  for (const member of members) {
    deepStrictEqual(await stored.committed(member.Group, TOPIC), [1, member.Group]);
    // The coordinator accepts this only from a member with the current generation or epoch.
    await commit(stored, member, 2);
    deepStrictEqual(await stored.committed(member.Group, TOPIC), [2, member.Group]);
  }
  equal((await stored.committed('deleted', TOPIC))[0], -1);
  equal((await stored.request('SyncGroup', 4, members[0])).MemberAssignment, noPartitions);
  const describe = async (api: string, version: number, group: string) =>
    (await stored.request(api, version, { Groups: [group] })).Groups[0].Members[0].Assignment;
  deepStrictEqual((await describe('ConsumerGroupDescribe', 1, 'consumer')).TopicPartitions[0].Partitions, [0]);
  deepStrictEqual((await describe('StreamsGroupDescribe', 0, 'streams')).ActiveTasks[0].Partitions, [0]);
}
