// A classic group, a group of KIP-848 and a streams group, each with a member and an offset; and a deleted group.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { joining, noPartitions } from '../../differential/kafka-protocol/groups.ts';
import type { KmsgResponse } from '../../differential/kafka-protocol/kmsg-responses.ts';
import { until } from '../../process.ts';
import { DAY_MS, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

type HeartbeatApi = 'ConsumerGroupHeartbeat' | 'StreamsGroupHeartbeat';
type Heartbeat = Partial<KmsgResponse<'ConsumerGroupHeartbeat'> & KmsgResponse<'StreamsGroupHeartbeat'>>;

const TOPIC = 'consumed';
const NO_TASKS = { ActiveTasks: [], StandbyTasks: [], WarmupTasks: [] };

function commit(stored: StoredCluster, member: { Group: string; Generation: number }, Offset: number) {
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
async function join(
  stored: StoredCluster,
  {
    api,
    Group,
    first,
    isAssigned,
  }: { api: HeartbeatApi; Group: string; first: object; isAssigned: (response: Heartbeat) => boolean },
) {
  const member = { Group, MemberID: 'member' };
  let response = await stored.request(api, 1, { ...member, MemberEpoch: 0, RebalanceTimeoutMillis: DAY_MS, ...first });
  await until(`an assignment in ${Group}`, WITHIN_MS, async () => {
    if (isAssigned(response)) return true;
    response = await stored.request(api, 1, { ...member, MemberEpoch: response.MemberEpoch });
    return false;
  });
  return { ...member, Generation: response.MemberEpoch };
}

async function joinByHeartbeats(stored: StoredCluster) {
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
  return [consumer, streams];
}

export async function write(stored: StoredCluster) {
  await stored.createTopic(TOPIC);
  await stored.produce(TOPIC, ['a', 'b', 'c']);
  const members = [await joinClassic(stored), ...(stored.has('quorum') ? await joinByHeartbeats(stored) : [])];
  for (const member of [...members, { Group: 'deleted', Generation: -1 }]) await commit(stored, member, 1);
  await stored.request('DeleteGroups', 2, { Groups: ['deleted'] });
  return { members };
}

export async function check(stored: StoredCluster, { members }: Awaited<ReturnType<typeof write>>) {
  for (const member of members) {
    deepStrictEqual(await stored.committed(member.Group, TOPIC), [1, member.Group]);
    // The coordinator accepts this only from a member with the current generation or epoch.
    await commit(stored, member, 2);
    deepStrictEqual(await stored.committed(member.Group, TOPIC), [2, member.Group]);
  }
  equal((await stored.committed('deleted', TOPIC))[0], -1);
  equal((await stored.request('SyncGroup', 4, members[0]!)).MemberAssignment, noPartitions);
  if (!stored.has('quorum')) return;
  const consumer = (await stored.request('ConsumerGroupDescribe', 1, { Groups: ['consumer'] })).Groups[0].Members[0]!;
  deepStrictEqual(consumer.Assignment.TopicPartitions[0]!.Partitions, [0]);
  const streams = (await stored.request('StreamsGroupDescribe', 0, { Groups: ['streams'] })).Groups[0].Members[0]!;
  deepStrictEqual(streams.Assignment.ActiveTasks[0]!.Partitions, [0]);
}
