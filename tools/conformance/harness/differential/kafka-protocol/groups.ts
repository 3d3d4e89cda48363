// Helpers for the requests about groups.
import { until } from '../../process.ts';
import type { RecordingKafkaClient } from './recording-kafka-client.ts';

/** Subscription and assignment as Java's consumer writes them: version 1 to topic `x`, and no partitions. */
export const subscription = Buffer.from('\0\x01\0\0\0\x01\0\x01x\xff\xff\xff\xff', 'latin1').toString('base64');
export const noPartitions = Buffer.from('\0\0\0\0\0\0\xff\xff\xff\xff', 'latin1').toString('base64');

/**
 * Waits until the group has a coordinator and all groups are loaded, including the empty group ID. Returns its name.
 */
export async function newGroup(broker: RecordingKafkaClient, name: string) {
  const group = broker.named(name);
  await until(`a coordinator of ${group}`, 30_000, async () => {
    const { Coordinators } = await broker.request('FindCoordinator', 4, {
      CoordinatorType: 0,
      CoordinatorKeys: [group],
    });
    if (Coordinators[0].ErrorCode !== 0) return false;
    for (const Group of [group, ''])
      if ((await broker.request('OffsetFetch', 7, { Group, Topics: null })).ErrorCode !== 0) return false;
    return (await broker.request('ListGroups', 4, {})).ErrorCode === 0;
  });
  return group;
}

/** Body of a JoinGroup by a new member of a group of consumers. */
export const joining = (group: string, more?: object) => ({
  Group: group,
  SessionTimeoutMillis: 10_000,
  RebalanceTimeoutMillis: 10_000,
  MemberID: '',
  ProtocolType: 'consumer',
  Protocols: [{ Name: 'range', Metadata: subscription }],
  ...more,
});

/** The fields that identify a member of a classic group in its requests. */
export interface GroupMember {
  Group: string;
  Generation: number;
  MemberID: string;
}

/** Makes a group with one member that has its assignment; gives what later requests of the member carry. */
export async function stableGroup(broker: RecordingKafkaClient, name: string, more = {}): Promise<GroupMember> {
  const group = await newGroup(broker, name);
  const { MemberID: id } = await broker.request('JoinGroup', 5, joining(group, more));
  const { Generation } = await broker.request('JoinGroup', 5, joining(group, { ...more, MemberID: id }));
  const member = { Group: group, Generation, MemberID: id };
  const assignments = [{ MemberID: id, MemberAssignment: noPartitions }];
  const { ErrorCode } = await broker.request('SyncGroup', 4, { ...member, GroupAssignment: assignments });
  if (ErrorCode !== 0) throw new Error(`${group} is not stable: ${ErrorCode}`);
  return member;
}
