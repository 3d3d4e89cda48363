import { printRows, type Column } from '@milena/cli-runtime';
import { withCluster, type ClusterClient, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { listGroups } from '@milena/kafka-protocol';

export interface ListedGroup {
  readonly groupId: string;
  readonly state: string;
  readonly protocolType: string;
  readonly type: string;
  readonly coordinator: number;
}

const COLUMNS: readonly Column<ListedGroup>[] = [
  { heading: 'GROUP', cell: ({ groupId }) => groupId },
  { heading: 'STATE', cell: ({ state }) => state },
  { heading: 'PROTOCOL', cell: ({ protocolType }) => protocolType || '-' },
  { heading: 'COORDINATOR', cell: ({ coordinator }) => coordinator },
];

/** `milena group list`. */
export async function listGroupsCommand(options: ClusterOptions): Promise<void> {
  await printRows(options.output, await withCluster(options, allGroups), COLUMNS);
}

/** Lists the groups of all unfenced brokers, sorted by group id. */
export async function allGroups(cluster: ClusterClient): Promise<readonly ListedGroup[]> {
  const live = (await cluster.brokers()).filter(({ isFenced }) => !isFenced);
  const lists = await Promise.all(
    live.map(async ({ brokerId }) => {
      const client = await cluster.broker(brokerId);
      const body = { statesFilter: [], typesFilter: [] };
      const { groups } = await cluster.retry(`groups of broker ${brokerId}`, () => client.request(listGroups, body));
      return groups.map(({ groupId, groupState, groupType, protocolType }) => {
        return { groupId, state: groupState, protocolType, type: groupType, coordinator: brokerId };
      });
    }),
  );
  return lists.flat().sort((left, right) => (left.groupId < right.groupId ? -1 : 1));
}
