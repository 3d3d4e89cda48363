import { printRows } from '@milena/cli-runtime';
import { withCluster, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { deleteGroups } from '@milena/kafka-protocol';

/**
 * `milena group delete <group>...`: deletes inactive groups and their committed offsets. Stops at the first failure.
 */
export async function deleteGroupsCommand(groupIds: readonly string[], options: ClusterOptions): Promise<void> {
  await withCluster(options, async (cluster) => {
    const deleted: { readonly groupId: string }[] = [];
    try {
      for (const groupId of groupIds) {
        await cluster.callCoordinator(groupId, async (coordinator) => {
          const { results } = await coordinator.request(deleteGroups, { groupsNames: [groupId] });
          return results[0] ?? { errorCode: 0 };
        });
        deleted.push({ groupId });
      }
    } finally {
      if (deleted.length > 0) {
        await printRows(options.output, deleted, [{ heading: 'DELETED', cell: ({ groupId }) => groupId }]);
      }
    }
  });
}
