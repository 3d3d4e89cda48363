import type { GroupDescription } from '../group-views';
import type { ClassicGroup } from './classic-group';

const NOTHING = Buffer.alloc(0);

/**
 * Describes a classic group for DescribeGroups. As in Kafka 4, the members' metadata is included only in the Stable
 * state, and during a rebalance they have their old assignments.
 */
export function describeGroup(group: ClassicGroup): GroupDescription {
  const { groupId, state, protocolType = '', protocolName = '' } = group;
  const isStable = state === 'Stable';
  return {
    error: 'NONE',
    groupId,
    state,
    protocolType,
    protocol: isStable ? protocolName : '',
    members: [...group.members.values()].map((member) => {
      const { memberId, groupInstanceId, traits, assignment } = member;
      return {
        memberId,
        ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
        clientId: traits.clientId,
        clientHost: traits.clientHost,
        metadata: isStable ? member.metadataFor(protocolName) : NOTHING,
        assignment,
      };
    }),
  };
}

/** The DescribeGroups result for a group that does not exist: state Dead, no error. */
export function unknownGroup(groupId: string): GroupDescription {
  return { error: 'NONE', groupId, state: 'Dead', protocolType: '', protocol: '', members: [] };
}
