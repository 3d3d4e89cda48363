import { createClient, type Transport } from '@connectrpc/connect';
import { GroupService, type GroupOffset } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { useLocalPages } from '../../api/use-local-pages';
import { topicOf } from '../../cluster/topic-of';
import { formatCount, plural, UNKNOWN } from '../../format/numbers';
import { DataTable, type Column } from '../../ui/data-table';
import { Badge } from '../../ui/notices';
import { resetRequest, type ResetFields } from './reset-request';

/** The largest page of ListGroupOffsets. */
const COMPARED_MAX = 1_000;

/** A new offset. `previous` is undefined if the partition has no committed offset, or if it was not loaded. */
interface OffsetChange extends Pick<GroupOffset, 'topic' | 'partitionIndex' | 'committedOffset'> {
  readonly previous: bigint | undefined;
}

interface Preview {
  readonly changes: readonly OffsetChange[];
  /** Whether the group has more committed offsets than were loaded. */
  readonly isPartial: boolean;
}

/** Validates a reset, and pairs the offsets that it would commit with the current ones. */
export async function previewReset(transport: Transport, name: string, fields: ResetFields): Promise<Preview> {
  const client = createClient(GroupService, transport);
  const request = resetRequest(name, fields);
  const { offsets } = await client.resetGroupOffsets({ ...request, validateOnly: true });
  const filter =
    fields.topic &&
    `topic = ${filterLiteral(`topics/${fields.topic}`)} AND partition_index >= ${offsets[0]?.partitionIndex ?? 0}`;
  const current = await client.listGroupOffsets({ parent: name, filter, pageSize: COMPARED_MAX });
  const previous = new Map(current.offsets.map((each) => [partitionKey(each), each.committedOffset]));
  return {
    changes: offsets.map((each) => ({ ...each, previous: previous.get(partitionKey(each)) })),
    isPartial: current.nextPageToken !== '',
  };
}

const partitionKey = ({ topic, partitionIndex }: Pick<GroupOffset, 'topic' | 'partitionIndex'>): string =>
  `${topic} ${partitionIndex}`;

const COLUMNS: readonly Column<OffsetChange>[] = [
  { title: 'Topic', kind: 'text', cell: ({ topic }) => topicOf(topic) },
  { title: 'Partition', kind: 'number', cell: ({ partitionIndex }) => partitionIndex },
  { title: 'Current offset', kind: 'number', cell: ({ previous }) => `${previous ?? UNKNOWN}` },
  { title: 'New offset', kind: 'number', cell: ({ committedOffset }) => <strong>{`${committedOffset}`}</strong> },
  {
    title: 'Effect',
    cell: ({ previous, committedOffset = 0n }) => {
      if (previous === undefined) return UNKNOWN;
      if (committedOffset > previous)
        return <Badge tone="warning">Skips {formatCount(committedOffset - previous)}</Badge>;
      if (committedOffset < previous)
        return <Badge tone="info">Rewinds {formatCount(previous - committedOffset)}</Badge>;
      return <Badge>No change</Badge>;
    },
  },
];

export function ResetPreview({ changes, isPartial }: Preview): ReactNode {
  const pages = useLocalPages(changes);
  return (
    <>
      <DataTable label="Preview" columns={COLUMNS} rowKey={partitionKey} empty="No partition is selected." {...pages} />
      <p className="muted">
        {plural(changes.length, 'partition')} will be reset. The offsets are looked up again when the reset runs.
        {isPartial && ` Current offsets are shown for up to ${plural(COMPARED_MAX, 'partition')}.`}
      </p>
    </>
  );
}
