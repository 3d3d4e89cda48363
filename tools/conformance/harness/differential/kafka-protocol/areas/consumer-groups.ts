import { joining, newGroup } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

type Heartbeat = (title: string, fields: object) => Promise<unknown>;

const joins = { MemberEpoch: 0, RebalanceTimeoutMillis: 10_000, SubscribedTopicNames: ['x'], Topics: [] };

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'consumed', { partitions: 2 });
  const reads = { ...joins, SubscribedTopicNames: [topic] };
  const group = await newGroup(broker, 'consumers');
  const beat = (title: string, more: object, version = 1) =>
    broker.compare(title, 'ConsumerGroupHeartbeat', version, { Group: group, MemberID: 'a', ...more });
  await senseless(beat);
  await beat('an unknown group', { MemberEpoch: 3 });
  await beat('an unknown group left', { MemberEpoch: -1 });
  await beat('joined', reads);
  await beat('alive', { MemberEpoch: 2 });
  await beat('an epoch too low', { MemberEpoch: 1 });
  await beat('an epoch too high', { MemberEpoch: 5 });
  await beat('an unknown member', { MemberID: 'x', MemberEpoch: 2 });
  await beat('an unknown member leaves', { MemberID: 'x', MemberEpoch: -1 });
  await beat('joined again', reads);
  await beat('all fields sent again', { ...reads, MemberEpoch: 2, Topics: [{ TopicID: topicId, Partitions: [0, 1] }] });
  await described(broker, group);
  await offsets(broker, { group, topic });
  await classicRequests(broker, group);
  await broker.compare('deleted with members', 'DeleteGroups', 2, { Groups: [group] });
  await beat('left', { MemberEpoch: -1 });
  await beat('left again', { MemberEpoch: -1 });
  await broker.compare('described when empty', 'ConsumerGroupDescribe', 1, { Groups: [group] });
  await broker.compare('deleted', 'DeleteGroups', 2, { Groups: [group] });
  await staticMembers(broker, reads);
  await upgrade(broker, reads);
}

async function senseless(beat: Heartbeat) {
  await beat('an empty group', { ...joins, Group: '' });
  await beat('an empty member', { ...joins, MemberID: '' });
  await beat('an empty instance', { ...joins, InstanceID: '' });
  await beat('an empty rack', { ...joins, RackID: '' });
  await beat('joins without a timeout', { ...joins, RebalanceTimeoutMillis: -1 });
  await beat('joins without saying what it has', { ...joins, Topics: null });
  await beat('joins without a subscription', { ...joins, SubscribedTopicNames: null });
  await beat('an epoch of -3', { MemberEpoch: -3 });
  await beat('away without an instance', { MemberEpoch: -2 });
  await beat('an unknown assignor', { ...joins, ServerAssignor: 'best' });
  await beat('a pattern without an end', { ...joins, SubscribedTopicRegex: '(' });
  await beat('a pattern that looks ahead', { ...joins, SubscribedTopicRegex: 'a(?=b)' });
}

async function described(broker: RecordingKafkaClient, group: string) {
  const describe = (title: string, version: number, Groups: readonly string[]) =>
    broker.compare(title, 'ConsumerGroupDescribe', version, { Groups });
  await describe('described', 1, [group]);
  await describe('described in version 0', 0, [group]);
  await describe('described: an unknown one', 1, [broker.named('none')]);
  await describe('described: an empty one', 1, ['']);
  await broker.compare('described as a classic one', 'DescribeGroups', 5, { Groups: [group] });
}

async function offsets(broker: RecordingKafkaClient, { group, topic }: { group: string; topic: string }) {
  const commit = (title: string, more?: object, version = 9) =>
    broker.compare(title, 'OffsetCommit', version, {
      Group: group,
      Generation: 2,
      MemberID: 'a',
      ...more,
      Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset: 5, LeaderEpoch: -1 }] }],
    });
  await commit('committed');
  await commit('committed in version 8', {}, 8);
  await commit('committed in an old epoch', { Generation: 1 });
  await commit('committed in a later epoch', { Generation: 3 });
  await commit('committed by an unknown member', { MemberID: 'x' });
  await commit('committed by nobody', { Generation: -1, MemberID: '' });
  const fetch = (title: string, more?: object) =>
    broker.compare(title, 'OffsetFetch', 9, {
      Groups: [{ Group: group, MemberID: 'a', MemberEpoch: 2, Topics: [{ Topic: topic, Partitions: [0] }], ...more }],
    });
  await fetch('fetched');
  await fetch('fetched in an old epoch', { MemberEpoch: 1 });
  await fetch('fetched by an unknown member', { MemberID: 'x' });
  await fetch('fetched by nobody', { MemberID: null, MemberEpoch: -1 });
  await broker.compare('an offset deleted', 'OffsetDelete', 0, {
    Group: group,
    Topics: [{ Topic: topic, Partitions: [{ Partition: 0 }] }],
  });
}

async function classicRequests(broker: RecordingKafkaClient, group: string) {
  const member = { Group: group, Generation: 2, MemberID: 'a' };
  await broker.compare('a classic heartbeat', 'Heartbeat', 4, member);
  await broker.compare('a classic sync', 'SyncGroup', 4, { ...member, GroupAssignment: [] });
  await broker.compare('a classic member of another type', 'JoinGroup', 5, joining(group, { ProtocolType: 'connect' }));
}

async function staticMembers(broker: RecordingKafkaClient, reads: object) {
  const group = await newGroup(broker, 'static-consumers');
  const beat = (title: string, MemberID: string, more: object) =>
    broker.compare(title, 'ConsumerGroupHeartbeat', 1, { Group: group, MemberID, InstanceID: 'i', ...more });
  await beat('static', 's1', reads);
  await beat('static: while the first is there', 's2', reads);
  await beat('static: of an unknown instance', 's1', { MemberEpoch: 2, InstanceID: 'j' });
  await beat('static: away', 's1', { MemberEpoch: -2 });
  await beat('static: back under another id', 's2', reads);
  await beat('static: the former one', 's1', { MemberEpoch: 2 });
  await beat('static: gone', 's2', { MemberEpoch: -1 });
}

/** A classic group is upgraded when its first KIP-848 member joins, and downgraded when the last one leaves. */
async function upgrade(broker: RecordingKafkaClient, reads: object) {
  const group = await newGroup(broker, 'upgraded');
  const { MemberID: id } = await broker.request('JoinGroup', 5, joining(group));
  await broker.request('JoinGroup', 5, joining(group, { MemberID: id }));
  const classic = { Group: group, Generation: 1, MemberID: id };
  const beat = (title: string, more?: object) => broker.compare(title, 'Heartbeat', 4, { ...classic, ...more });
  await broker.compare('upgraded', 'ConsumerGroupHeartbeat', 1, { Group: group, MemberID: 'n', ...reads });
  await beat('upgraded: the classic member has to join again');
  await beat('upgraded: another generation', { Generation: 7 });
  await broker.compare('upgraded: joined again', 'JoinGroup', 5, joining(group, { MemberID: id }));
  await beat('upgraded: alive in its new generation', { Generation: 2 });
  await broker.compare('upgraded: synced', 'SyncGroup', 4, { ...classic, Generation: 2, GroupAssignment: [] });
  await broker.compare('upgraded: left', 'ConsumerGroupHeartbeat', 1, { Group: group, MemberID: 'n', MemberEpoch: -1 });
  await beat('downgraded: the classic member has to join again', { Generation: 2 });
  await broker.compare('downgraded: described', 'DescribeGroups', 5, { Groups: [group] });
}
