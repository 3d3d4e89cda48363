import type { Group, GroupMember } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { useLocalPages } from '../../api/use-local-pages';
import { ResourceLink } from '../../cluster/links';
import { plural, UNKNOWN } from '../../format/numbers';
import { formatPartitions } from '../../format/partitions';
import { DataTable, type Column } from '../../ui/data-table';
import { Facts } from '../../ui/facts';

/** A member with a pattern subscription may have thousands of topics. */
const TOPICS_SHOWN_MAX = 10;

const COLUMNS: readonly Column<GroupMember>[] = [
  {
    title: 'Client id and member id',
    kind: 'text',
    cell: ({ clientId, memberId, groupInstanceId }) => (
      <>
        <div>{clientId || UNKNOWN}</div>
        <div className="mono muted">{memberId}</div>
        {groupInstanceId !== undefined && <div className="muted">Static member {groupInstanceId}</div>}
      </>
    ),
  },
  { title: 'Host', cell: ({ clientHost }) => clientHost.replace(/^\//, '') },
  { title: 'Assigned partitions', kind: 'text', cell: assignmentCell },
];

export function GroupMembers({ group }: { readonly group: Group }): ReactNode {
  const pages = useLocalPages(group.members);
  return (
    <>
      {group.members.length > 0 && (
        <Facts items={{ 'Protocol type': group.protocolType, Assignor: group.protocolName || undefined }} />
      )}
      <DataTable
        label="Members"
        columns={COLUMNS}
        rowKey={({ memberId }) => memberId}
        empty="The group has no members."
        {...pages}
      />
    </>
  );
}

function assignmentCell({ subscribedTopics, assignments }: GroupMember): ReactNode {
  const assigned = new Map(assignments.map(({ topic, partitionIndexes }) => [topic, partitionIndexes]));
  const topics = [...new Set([...assigned.keys(), ...subscribedTopics])];
  if (topics.length === 0) return UNKNOWN;
  return (
    <>
      {topics.slice(0, TOPICS_SHOWN_MAX).map((topic) => (
        <div key={topic}>
          <ResourceLink name={topic} />{' '}
          {formatPartitions(assigned.get(topic) ?? []) || <span className="muted">none</span>}
        </div>
      ))}
      {topics.length > TOPICS_SHOWN_MAX && (
        <div className="muted">and {plural(topics.length - TOPICS_SHOWN_MAX, 'more topic')}</div>
      )}
    </>
  );
}
