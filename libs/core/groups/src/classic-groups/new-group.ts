import type { PersistedGroup } from '@milena/group-metadata';
import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';
import { ClassicGroup } from './classic-group';
import { keepAlive } from './membership';
import { newMember } from './new-member';
import { onJoinTimeout, prepareRebalance, onSyncTimeout } from './rebalance';

export function newGroup(context: GroupContext, groupId: string): ClassicGroup {
  const group: ClassicGroup = new ClassicGroup(groupId, {
    join: new Deadline(() => onJoinTimeout(context, group)),
    sync: new Deadline(() => onSyncTimeout(context, group)),
  });
  return group;
}

/**
 * Restores a classic group from its persisted state. Members get a full session timeout to find the new coordinator.
 * The group rebalances only if it now exceeds `group.max.size`.
 */
export function loadedGroup(context: GroupContext, groupId: string, persisted: PersistedGroup): ClassicGroup {
  const group = newGroup(context, groupId);
  const { protocolType, generation, protocol, leader, stateTimestamp, members } = persisted;
  for (const stored of members) {
    const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, subscription, assignment } = stored;
    const protocols = [{ name: protocol ?? '', metadata: subscription }];
    const traits = { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols };
    const member = newMember(context, group, stored, traits);
    member.assignment = assignment;
    group.add(member, protocolType);
    keepAlive(context, member);
  }
  group.state = members.length === 0 ? 'Empty' : 'Stable';
  group.stateTimestamp = stateTimestamp;
  group.generationId = generation;
  group.protocolType = protocolType === '' ? undefined : protocolType;
  group.protocolName = protocol;
  group.leaderId = leader;
  group.updateSubscribedTopics();
  if (group.members.size > context.settings.membersMax) {
    prepareRebalance(context, group, 'group exceeds group.max.size');
  }
  return group;
}
