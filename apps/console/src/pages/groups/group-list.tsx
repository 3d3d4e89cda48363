import { GroupService, GroupState, type Group } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { useLocalPages } from '../../api/use-local-pages';
import { usePagedList } from '../../api/use-paged-list';
import { useCaller } from '../../caller/caller';
import { GROUP_STATES, GroupStateBadge, groupTypeName } from '../../cluster/group-state';
import { CoordinatorLink, GroupLink } from '../../cluster/links';
import { OpenById } from '../../cluster/open-by-id';
import { formatCount } from '../../format/numbers';
import { DataTable, type Column } from '../../ui/data-table';
import { Checkbox, SearchField, Select } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Notice } from '../../ui/notices';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';

const TYPES = { '': 'All types', classic: 'Classic', consumer: 'Consumer', share: 'Share', streams: 'Streams' };
const STATES = {
  '': 'All states',
  ...Object.fromEntries([...GROUP_STATES].map(([state, [label]]) => [GroupState[state].toLowerCase(), label])),
};

const COLUMNS: readonly Column<Group>[] = [
  { title: 'Group', kind: 'text', sortField: 'group_id', cell: ({ groupId }) => <GroupLink id={groupId} /> },
  { title: 'Type', sortField: 'type', cell: ({ type }) => groupTypeName(type) },
  { title: 'State', sortField: 'state', cell: ({ state }) => <GroupStateBadge state={state} /> },
  {
    title: 'Coordinator',
    sortField: 'coordinator_id',
    cell: ({ coordinatorId }) => <CoordinatorLink id={coordinatorId} />,
  },
  { title: 'Members', kind: 'number', cell: ({ memberCount }) => formatCount(memberCount) },
  { title: 'Lag', kind: 'number', sortField: 'lag', cell: ({ lag }) => formatCount(lag) },
];

/** The groups of the cluster. Listing them needs DESCRIBE on the cluster. */
export function GroupList(): ReactNode {
  const [search, setSearch] = useUrlState('search');
  const [type, setType] = useUrlState('type');
  const [state, setState] = useUrlState('state');
  const [lagging, setLagging] = useUrlState('lagging');
  const orderBy = useOrderBy(COLUMNS, 'group_id');
  const filter = [
    search && `group_id = ${filterLiteral(`*${search}*`)}`,
    type && `type = ${filterLiteral(type)}`,
    state && `state = ${filterLiteral(state)}`,
    lagging && 'lag > 0',
  ]
    .filter(Boolean)
    .join(' AND ');
  // In the default order, each coordinator sends only one page of its groups.
  const request = { filter, orderBy: orderBy[0] === 'group_id' ? '' : orderBy[0], includeLag: true };
  const list = usePagedList(GroupService.method.listGroups, request);
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search groups" value={search} onChange={setSearch} />
        <Select<string> label="Type" isLabelHidden options={TYPES} value={type} onChange={setType} />
        <Select<string> label="State" isLabelHidden options={STATES} value={state} onChange={setState} />
        <Checkbox label="Only with lag" value={lagging !== ''} onChange={(isOn) => setLagging(isOn ? 'true' : '')} />
      </div>
      <ListTable
        list={list}
        label="Groups"
        columns={COLUMNS}
        rows={({ groups }) => groups}
        rowKey={({ name }) => name}
        empty={
          list.query.data?.unreachable.length
            ? 'The brokers that responded have no such groups.'
            : filter === ''
              ? 'The cluster has no groups. A group appears when its first member joins or commits an offset.'
              : 'No group matches the filters.'
        }
        orderBy={orderBy}
      />
    </>
  );
}

/** The groups that the ACLs of a caller name, for a caller who may not list groups. */
export function PermittedGroups(): ReactNode {
  const patterns = useCaller().permissions.filter(({ resourceType }) => resourceType === 'GROUP');
  const pages = useLocalPages(patterns);
  return (
    <>
      <Notice>Listing all groups needs DESCRIBE on the cluster. You can open the groups that your ACLs name.</Notice>
      <OpenById label="Group id" path="/groups/offsets" />
      <DataTable
        label="Groups in your ACLs"
        columns={[
          {
            title: 'Group',
            kind: 'text',
            cell: ({ resourceName, patternType }) => {
              if (patternType === 'PREFIXED') return `Groups that start with “${resourceName}”`;
              return resourceName === '*' ? 'All groups' : <GroupLink id={resourceName} />;
            },
          },
          { title: 'Allowed operations', kind: 'text', cell: ({ operations }) => operations.join(', ') },
        ]}
        rowKey={({ patternType, resourceName }) => `${patternType} ${resourceName}`}
        empty="No ACL gives you access to a group."
        {...pages}
      />
    </>
  );
}
