import type { PersistedGroup } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';

/** Options of `persistGroup`: the operation name, the assignments and the completion callback. */
export interface GroupPersistence {
  readonly operation: string;
  /** Returns the assignment to persist, which may not be stored on the member yet. */
  assignmentOf(member: GroupMember): Buffer;
  settled(error: ErrorName | undefined): void;
}

/** Writes the group's current state as a GroupMetadata record. */
export function persistGroup(context: GroupContext, group: ClassicGroup, persistence: GroupPersistence): void {
  const { operation, assignmentOf } = persistence;
  const record = { type: 'GroupMetadata', groupId: group.groupId, value: persisted(group, assignmentOf) } as const;
  context.outbox.write({ operation, records: [record], settled: (error) => persistence.settled(error) });
}

function persisted(group: ClassicGroup, assignmentOf: (member: GroupMember) => Buffer): PersistedGroup {
  const { protocolType = '', generationId, protocolName, leaderId, stateTimestamp } = group;
  return {
    protocolType,
    generation: generationId,
    ...(protocolName === undefined ? {} : { protocol: protocolName }),
    ...(leaderId === undefined ? {} : { leader: leaderId }),
    stateTimestamp,
    members: [...group.members.values()].map((member) => {
      const { memberId, groupInstanceId, traits } = member;
      const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs } = traits;
      return {
        memberId,
        ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        subscription: member.metadataFor(protocolName),
        assignment: assignmentOf(member),
      };
    }),
  };
}
