import { until } from '../../../process.ts';
import { newGroup, stableGroup } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

const outside = { Generation: -1, MemberID: '' };

export async function sendRequests(broker: RecordingKafkaClient) {
  const member = await stableGroup(broker, 'committing');
  const { topic } = await newTopic(broker, 'committed');
  const none = broker.named('none');
  const commit = (
    title: string,
    {
      as = member,
      version = 8,
      to = topic,
      partition = 0,
      ...more
    }: { as?: object; version?: number; [field: string]: unknown } = {},
  ) => {
    const offset = { Partition: partition, Offset: 5, LeaderEpoch: -1, Metadata: 'hi', ...more };
    const topics = [{ Topic: to, Partitions: [offset] }];
    const body = { ...member, RetentionTimeMillis: -1, ...as, Topics: topics };
    return broker.compare(title, 'OffsetCommit', version, body);
  };
  await commit('committed');
  await commit('from outside of a group with members', { as: outside });
  await commit('by an old generation', { as: { Generation: member.Generation - 1 } });
  await commit('by an unknown member', { as: { MemberID: 'x' } });
  await commit('to an unknown topic', { to: none });
  await commit('to an unknown partition', { partition: 7 });
  await commit('with 5000 letters of metadata', { Metadata: 'x'.repeat(5_000) });
  await commit('without metadata', { Metadata: null, Offset: 6 });
  await commit('a negative offset', { Offset: -5 });
  await commit('to an empty group', { as: { Group: '' } });
  for (const version of [2, 5, 7, 9]) await commit(`in version ${version}`, { version });
  await fetched(broker, member.Group, topic);

  const remove = (title: string, group: string, topics: readonly object[]) =>
    broker.compare(title, 'OffsetDelete', 0, { Group: group, Topics: topics });
  const both = [{ Topic: topic, Partitions: [{ Partition: 0 }, { Partition: 9 }] }];
  await remove('deleted in use', member.Group, both);
  await remove('deleted from an unknown group', none, []);
  await broker.request('LeaveGroup', 4, { Group: member.Group, Members: [{ MemberID: member.MemberID }] });
  await commit('by a member that has left');
  await commit('from outside of an empty group', { as: outside });
  await remove('deleted', member.Group, both);
  await remove('deleted of an unknown topic', member.Group, [{ Topic: none, Partitions: [{ Partition: 0 }] }]);
  await afterTheirTopic(broker);
}

async function fetched(broker: RecordingKafkaClient, group: string, topic: string) {
  const none = broker.named('none');
  const fetch = (title: string, version: number, body: object) => broker.compare(title, 'OffsetFetch', version, body);
  const some = [
    { Topic: topic, Partitions: [0, 3] },
    { Topic: none, Partitions: [0] },
  ];
  for (const version of [1, 2, 5, 7])
    await fetch(`fetched in version ${version}`, version, { Group: group, Topics: some });
  await fetch('fetched, all', 7, { Group: group, Topics: null });
  await fetch('fetched, nothing', 7, { Group: group, Topics: [] });
  await fetch('fetched of an empty group id', 7, { Group: '', Topics: null });
  const groups = [group, none].map((each) => ({ Group: each, Topics: null }));
  await fetch('fetched of two groups', 8, { Groups: groups });
  await fetch('fetched of no group', 8, { Groups: [] });
  await fetch('fetched of one group twice', 8, { Groups: [groups[0], groups[0]] });
  await fetch('fetched by a member', 9, { Groups: [{ ...groups[0], MemberID: 'x', MemberEpoch: 3 }] });
  await fetch('fetched, only stable', 7, { Group: group, Topics: null, RequireStable: true });
}

async function afterTheirTopic(broker: RecordingKafkaClient) {
  const group = await newGroup(broker, 'left-behind');
  const { topic } = await newTopic(broker, 'gone');
  const offset = { Partition: 0, Offset: 7, LeaderEpoch: -1 };
  const body = { Group: group, ...outside, Topics: [{ Topic: topic, Partitions: [offset] }] };
  await broker.compare('committed before the topic goes', 'OffsetCommit', 8, body);
  await broker.request('DeleteTopics', 5, { TopicNames: [topic], TimeoutMillis: 5_000 });
  const all = { Group: group, Topics: null };
  await until('the offsets to go', 20_000, async () => !(await broker.request('OffsetFetch', 7, all)).Topics?.length);
  await newTopic(broker, 'gone');
  const same = { Group: group, Topics: [{ Topic: topic, Partitions: [0] }] };
  await broker.compare('fetched of a new topic with the name', 'OffsetFetch', 7, same);
}
