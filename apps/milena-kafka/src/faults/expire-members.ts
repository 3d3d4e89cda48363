import type { Cluster } from '../cluster/cluster';
import { describeGroup } from '../probes/groups';
import { coordinatorOf } from '../probes/offsets';

const LEAVES = -1;

/** Says goodbye for members, who learn of it as they do of a session's end; resolves to their number. Throws when there is none. */
export async function expireMembers(
  cluster: Cluster,
  groupId: string,
  only: { readonly clientId?: string },
): Promise<number> {
  const { members: all, isClassic } = await describeGroup(cluster, groupId);
  const members = all.filter(({ clientId }) => clientId === (only.clientId ?? clientId));
  if (members.length === 0)
    throw new Error(
      `group ${groupId} has no such member; it has: ${all.map(({ clientId }) => clientId).join(', ') || 'none'}`,
    );
  const coordinator = coordinatorOf(cluster, groupId);
  for (const { memberId, clientId } of members) {
    const { error } = await (isClassic
      ? coordinator.leaveGroup({ groupId, members: [{ memberId }] })
      : coordinator.consumerHeartbeat({ groupId, memberId, clientId, clientHost: '', memberEpoch: LEAVES }));
    if (error !== 'NONE') throw new Error(`cannot take ${memberId} out of ${groupId}: ${error}`);
  }
  return members.length;
}
