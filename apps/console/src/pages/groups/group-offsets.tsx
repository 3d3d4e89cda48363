import { type Group, type GroupOffset, GroupService, GroupType } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { ResourceLink } from '../../cluster/links';
import { topicOf } from '../../cluster/topic-of';
import { formatCount, plural, UNKNOWN } from '../../format/numbers';
import { ActionButton } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { Checkbox, SearchField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';
import { ResetOffsetsForm, type OffsetFormProps } from './offset-forms';

/** The committed offset and the lag of each partition. */
export function GroupOffsets({ group, topics }: OffsetFormProps): ReactNode {
  const may = useMay();
  const [search, setSearch] = useUrlState('topic');
  const [lagging, setLagging] = useUrlState('lagging');
  const columns: readonly Column<GroupOffset>[] = [
    { title: 'Topic', kind: 'text', sortField: 'topic', cell: ({ topic }) => <ResourceLink name={topic} /> },
    { title: 'Partition', kind: 'number', sortField: 'partition_index', cell: ({ partitionIndex }) => partitionIndex },
    { title: 'Assigned to', kind: 'text', cell: (offset) => assignee(group, offset) },
    {
      title: group.type === GroupType.SHARE ? 'Start offset' : 'Committed offset',
      kind: 'number',
      cell: ({ committedOffset }) => committedOffset?.toString() ?? <span className="muted">none</span>,
    },
    { title: 'End offset', kind: 'number', cell: ({ highWatermark }) => `${highWatermark ?? UNKNOWN}` },
    { title: 'Lag', kind: 'number', sortField: 'lag', cell: lagCell },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (offset) => (
        <ActionButton
          label="Reset"
          title="Reset offsets"
          aria-label={`Reset ${topicOf(offset.topic)} partition ${offset.partitionIndex}`}
          variant="quiet"
          isWide
          isAllowed={may('READ', 'GROUP', group.groupId) && may('READ', 'TOPIC', topicOf(offset.topic))}
        >
          <ResetOffsetsForm group={group} topics={topics} offset={offset} />
        </ActionButton>
      ),
    },
  ];
  const orderBy = useOrderBy(columns);
  const filter = [search && `topic = ${filterLiteral(`topics/*${search}*`)}`, lagging && 'lag > 0']
    .filter(Boolean)
    .join(' AND ');
  const request = { parent: group.name, filter, orderBy: orderBy[0] };
  const list = usePagedList(GroupService.method.listGroupOffsets, request);
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search topics" value={search} onChange={setSearch} />
        <Checkbox label="Only with lag" value={lagging !== ''} onChange={(isOn) => setLagging(isOn ? 'true' : '')} />
      </div>
      <ListTable
        list={list}
        label="Offsets"
        columns={columns}
        rows={({ offsets }) => offsets}
        rowKey={({ topic, partitionIndex }) => `${topic} ${partitionIndex}`}
        empty={
          filter === ''
            ? 'The group has no offsets in the topics that you may see.'
            : 'No partition matches the filters.'
        }
        orderBy={orderBy}
      />
    </>
  );
}

function lagCell({ lag, missedRecordCount }: GroupOffset): ReactNode {
  if (missedRecordCount === undefined) return formatCount(lag);
  return (
    <>
      <Badge tone="warning">{formatCount(missedRecordCount)} deleted unread</Badge> {formatCount(lag)}
    </>
  );
}

/** The client id of the member that has the partition. In a share group, several members may have it. */
function assignee({ members }: Group, { topic, partitionIndex = 0 }: GroupOffset): ReactNode {
  const [first, ...others] = members.filter(({ assignments }) =>
    assignments.some((each) => each.topic === topic && each.partitionIndexes.includes(partitionIndex)),
  );
  if (first === undefined) return <span className="muted">no member</span>;
  return others.length > 0 ? (
    plural(others.length + 1, 'member')
  ) : (
    <span title={first.memberId}>{first.clientId || first.memberId}</span>
  );
}
