import type { ConsumerGroup, PersistedGroup, PersistedMember } from '@milena/group-metadata';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import type { GroupEdit } from '../group-edit';
import { consumerGroupTombstones } from '../consumer-group-tombstones';
import { assignmentBytes } from './assignment-bytes';

/** Whether a consumer group can be downgraded: only classic members remain, and the policy and size limit allow it. */
export function shouldDowngrade(
  { members }: ConsumerGroup,
  { canDowngrade, membersMax }: { readonly canDowngrade: boolean; readonly membersMax: number },
): boolean {
  if (!canDowngrade || members.isEmpty() || members.size > membersMax) return false;
  return members.every(({ classic }) => classic !== undefined);
}

/**
 * Downgrades a consumer group of only classic members to a classic group with the same members and assignments. A
 * rebalance must follow.
 */
export function downgradeGroup(edit: GroupEdit): void {
  const { groupId, around, group } = edit;
  const value = persistedGroup(edit);
  for (const change of consumerGroupTombstones(group)) edit.write(change);
  around.hashes.forget(groupId);
  edit.records.push({ type: 'GroupMetadata', groupId, value: { ...value, generation: group.epoch } });
}

function persistedGroup({ group, around }: GroupEdit): Omit<PersistedGroup, 'generation'> {
  const protocol = commonProtocol(group) ?? '';
  const members = [...group.members].flatMap(([memberId, member]): readonly PersistedMember[] => {
    const { instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member;
    if (classic === undefined) return [];
    const subscription = classic.protocols.find(({ name }) => name === protocol)?.metadata ?? Buffer.alloc(0);
    return [
      {
        memberId,
        ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        subscription,
        sessionTimeoutMs: classic.sessionTimeoutMs,
        assignment: assignmentBytes(group.positions.get(memberId), subscription, around.topics),
      },
    ];
  });
  const [leader] = members;
  return {
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocol,
    ...(leader === undefined ? {} : { leader: leader.memberId }),
    stateTimestamp: around.nowMs,
    members,
  };
}

/** Returns a protocol that all classic members support, by the first member's order of preference. */
function commonProtocol({ members }: Pick<ConsumerGroup, 'members'>): string | undefined {
  const offers = [...members.values()].flatMap(({ classic }) => classic?.protocols ?? []);
  const counts = new Map<string, number>();
  for (const { name } of offers) counts.set(name, (counts.get(name) ?? 0) + 1);
  const speakers = members.count(({ classic }) => classic !== undefined);
  return [...counts].find(([, count]) => count === speakers)?.[0];
}
