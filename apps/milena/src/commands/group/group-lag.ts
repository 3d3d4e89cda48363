import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { GroupSchema, GroupService, GroupState, GroupType } from '@milena/proto/admin/group';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';

/** `milena group lag`. */
export async function listGroupLag(options: ListOptions): Promise<void> {
  const groups = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(GroupService).listGroups({ ...page, includeLag: true }),
      (page) => page.groups,
    ),
  );
  await printMessages(options.output, GroupSchema, groups, [
    { heading: 'GROUP', cell: ({ groupId }) => groupId },
    { heading: 'TYPE', cell: ({ type }) => GroupType[type]?.toLowerCase() },
    { heading: 'STATE', cell: ({ state }) => GroupState[state]?.toLowerCase() ?? '-' },
    { heading: 'LAG', cell: ({ lag }) => lag?.toString() ?? '-' },
  ]);
}
