import type { BrokerContext } from '@milena/broker-server';
import { withMethods } from '../../with-methods';
import type { PortBug } from './planted-ports';

type Groups = BrokerContext['groups'];

/** Plants a bug in a broker's group coordinator by altering the members' requests. */
export function plantInGroups(groups: Groups, bug: PortBug | undefined): Groups {
  switch (bug) {
    case 'members have let go of everything':
      return withMethods(groups, {
        consumerHeartbeat: (request) => groups.consumerHeartbeat({ ...request, owned: new Map() }),
      });
    case 'commits skip the membership check':
      return withMethods(groups, {
        async commitOffsets(request) {
          const { members } = await groups.describeConsumerGroup(request.groupId);
          const [member] = members;
          if (member === undefined) return groups.commitOffsets(request);
          return groups.commitOffsets({ ...request, memberId: member.memberId, generationId: member.epoch });
        },
      });
    case 'OffsetCommit ignores the generation':
      return ignoringGenerations(groups);
    case 'OffsetCommit ignores the member epoch':
      return withMethods(groups, {
        async commitOffsets(request) {
          const { members } = await groups.describeConsumerGroup(request.groupId);
          const member = members.find(({ memberId }) => memberId === request.memberId);
          return groups.commitOffsets({ ...request, generationId: member?.epoch ?? request.generationId });
        },
      });
    case 'OffsetFetch ignores require_stable':
      return withMethods(groups, {
        fetchOffsets: (request) => groups.fetchOffsets({ ...request, requireStable: false }),
      });
    default:
      return groups;
  }
}

function ignoringGenerations(groups: Groups): Groups {
  const generations = new Map<string, number>();
  return withMethods(groups, {
    async joinGroup(request) {
      const response = await groups.joinGroup(request);
      if (response.error === 'NONE') generations.set(request.groupId, response.generationId);
      return response;
    },
    commitOffsets: (request) =>
      groups.commitOffsets({ ...request, generationId: generations.get(request.groupId) ?? request.generationId }),
  });
}
