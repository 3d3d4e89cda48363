import type { GroupMember } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import { describeGroup } from '../probes/groups';
import { coordinatorOf } from '../probes/offsets';

const LEAVE_GROUP_MEMBER_EPOCH = -1;

/** Removes the matching members of a group. Resolves to their number. Throws if no member matches. */
export async function expireMembers(
  cluster: Cluster,
  groupId: string,
  only: { readonly clientId?: string },
): Promise<number> {
  const { members: all, type } = await describeGroup(cluster, groupId);
  if (type === 'share' || type === 'streams') throw new Error(`cannot expire a member of ${type} group ${groupId}`);
  const members = all.filter(({ clientId }) => clientId === (only.clientId ?? clientId));
  if (members.length === 0)
    throw new Error(
      `group ${groupId} has no such member; client ids of its members: ${all.map(({ clientId }) => clientId).join(', ') || 'none'}`,
    );
  await removeMembers(cluster, { groupId, isClassic: type === 'classic' }, members);
  return members.length;
}

/** Leaves the group on behalf of these members, which see the same errors as after a session timeout. */
export async function removeMembers(
  cluster: Cluster,
  { groupId, isClassic }: { readonly groupId: string; readonly isClassic: boolean },
  members: readonly GroupMember[],
): Promise<void> {
  const coordinator = coordinatorOf(cluster, groupId).groups;
  for (const { memberId, clientId } of members) {
    const { error } = await (isClassic
      ? coordinator.leaveGroup({ groupId, members: [{ memberId }] })
      : coordinator.consumerHeartbeat({
          groupId,
          memberId,
          clientId,
          clientHost: '',
          memberEpoch: LEAVE_GROUP_MEMBER_EPOCH,
          mayDescribe: undefined,
        }));
    if (error !== 'NONE') throw new Error(`cannot remove member ${memberId} from group ${groupId}: ${error}`);
  }
}
