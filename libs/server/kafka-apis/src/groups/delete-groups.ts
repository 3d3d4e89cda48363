import { deleteGroups } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/** DeleteGroups: deletes empty groups and their committed offsets. */
export const deleteGroupsApi: ApiHandler<typeof deleteGroups> = {
  api: deleteGroups,
  async handle({ groupsNames }, { broker }) {
    const deleted = await broker.shares.groups.deleteGroups([...new Set(groupsNames)]);
    return {
      throttleTimeMs: 0,
      results: deleted.map(({ groupId, error }) => ({
        groupId,
        errorCode: errorCode(error),
        // As in Kafka: clients then use their own text for the code.
        errorMessage: null,
      })),
    };
  },
};
