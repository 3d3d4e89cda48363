import { joining, newGroup, noPartitions, subscription, type GroupMember } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

export async function sendRequests(broker: RecordingKafkaClient) {
  const group = await newGroup(broker, 'g');
  await coordinators(broker, group);
  const join = (title: string, more?: object, version = 5) =>
    broker.compare(title, 'JoinGroup', version, joining(group, more));
  await join('a session too short', { SessionTimeoutMillis: 10 });
  await join('a session too long', { SessionTimeoutMillis: 1e8 });
  await join('an empty group', { Group: '' });
  await join('an unknown member', { MemberID: 'nobody' });
  await join('no protocols', { Protocols: [] });
  await join('an empty type', { ProtocolType: '' });
  await join('a protocol without a name', { Protocols: [{ Name: '', Metadata: subscription }] });
  const { MemberID: id } = await join('a member id is required');
  const { Generation: generation } = await join('joined', { MemberID: id });

  const member = { Group: group, Generation: generation, MemberID: id };
  const beat = (title: string, more?: object) => broker.compare(title, 'Heartbeat', 4, { ...member, ...more });
  await beat('heartbeat: before the assignment');
  await assigned(broker, member);
  await beat('heartbeat');
  await beat('heartbeat: an old generation', { Generation: generation - 1 });
  await beat('heartbeat: an unknown member', { MemberID: 'x' });
  await beat('heartbeat: an unknown group', { Group: broker.named('none') });
  await beat('heartbeat: an empty group', { Group: '' });
  await beat('heartbeat: an unknown instance', { InstanceID: 'i' });
  await join('another type', { ProtocolType: 'connect' });
  await join('another protocol', { Protocols: [{ Name: 'other', Metadata: subscription }] });

  const leave = (title: string, version: number, body: object) =>
    broker.compare(title, 'LeaveGroup', version, { Group: group, ...body });
  await leave('left by unknown members', 4, { Members: [{ MemberID: 'x' }, { MemberID: '', InstanceID: 'i' }] });
  await leave('left by nobody', 4, { Members: [] });
  await leave('left', 4, { Members: [{ MemberID: id }] });
  await leave('left again', 1, { MemberID: id });
  await leave('an unknown group left', 4, { Group: broker.named('none'), Members: [{ MemberID: 'x' }] });
  await beat('heartbeat: after leaving');
  await staticMembers(broker);
}

async function coordinators(broker: RecordingKafkaClient, group: string) {
  const find = (title: string, version: number, body: object) =>
    broker.compare(title, 'FindCoordinator', version, body);
  await find('coordinators of two', 4, { CoordinatorType: 0, CoordinatorKeys: [group, ''] });
  await find('coordinators of nobody', 4, { CoordinatorType: 0, CoordinatorKeys: [] });
  await find('coordinator, one', 2, { CoordinatorType: 0, CoordinatorKey: group });
  await find('coordinator, one in version 0', 0, { CoordinatorKey: group });
  await find('coordinator of an unknown type', 2, { CoordinatorType: 7, CoordinatorKey: group });
  await find('coordinators of an unknown type', 4, { CoordinatorType: 7, CoordinatorKeys: [group] });
  await find('coordinator of a share group', 6, { CoordinatorType: 2, CoordinatorKeys: ['no share key'] });
}

async function assigned(broker: RecordingKafkaClient, member: GroupMember) {
  const assignment = [{ MemberID: member.MemberID, MemberAssignment: noPartitions }];
  const consistent = { ProtocolType: 'consumer', Protocol: 'range', GroupAssignment: assignment };
  const sync = (title: string, more?: object) =>
    broker.compare(title, 'SyncGroup', 5, { ...member, ...consistent, ...more });
  await sync('sync: a later generation', { Generation: member.Generation + 5 });
  await sync('sync: another protocol', { Protocol: 'other' });
  await sync('sync: another type', { ProtocolType: 'other' });
  await sync('sync: an unknown member', { MemberID: 'x' });
  await sync('sync');
  await sync('sync: again', { GroupAssignment: [] });
}

async function staticMembers(broker: RecordingKafkaClient) {
  const group = await newGroup(broker, 'static');
  const join = (title: string, more: object) => broker.compare(title, 'JoinGroup', 9, joining(group, more));
  const instance = { InstanceID: 'one' };
  const { MemberID: id, Generation: generation } = await join('static', instance);
  const sync = { Group: group, Generation: generation, MemberID: id, ...instance, GroupAssignment: [] };
  await broker.compare('static: sync', 'SyncGroup', 4, sync);
  await join('static: back without its id', instance);
  await join('static: with the old id', { ...instance, MemberID: id });
  const old = { Group: group, Generation: generation, MemberID: id, ...instance };
  await broker.compare('static: heartbeat with the old id', 'Heartbeat', 4, old);
  await broker.compare('static: described', 'DescribeGroups', 5, { Groups: [group] });
  const byInstance = { Group: group, Members: [{ MemberID: '', ...instance }] };
  await broker.compare('static: left by instance', 'LeaveGroup', 5, byInstance);
}
