import { GroupService, type Group } from '@milena/proto/admin/group';
import type { Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { GroupStateBadge, groupTypeName } from '../../cluster/group-state';
import { GroupLink } from '../../cluster/links';
import { formatCount } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { useOrderBy } from '../../ui/use-order-by';

const COLUMNS: readonly Column<Group>[] = [
  { title: 'Group', kind: 'text', sortField: 'group_id', cell: ({ groupId }) => <GroupLink id={groupId} /> },
  { title: 'Type', sortField: 'type', cell: ({ type }) => groupTypeName(type) },
  { title: 'State', sortField: 'state', cell: ({ state }) => <GroupStateBadge state={state} /> },
  { title: 'Lag in this topic', kind: 'number', sortField: 'lag', cell: ({ lag }) => formatCount(lag) },
];

/** The groups that subscribe to a topic or have committed in it. */
export function TopicGroups({ topic }: { readonly topic: Topic }): ReactNode {
  const orderBy = useOrderBy(COLUMNS, 'group_id');
  const list = usePagedList(GroupService.method.listGroups, { topic: topic.name, orderBy: orderBy[0] });
  return (
    <ListTable
      list={list}
      label="Groups"
      columns={COLUMNS}
      rows={({ groups }) => groups}
      rowKey={({ groupId }) => groupId}
      empty="No group reads this topic."
      orderBy={orderBy}
    />
  );
}
