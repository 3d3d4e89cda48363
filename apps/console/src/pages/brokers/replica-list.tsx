import { BrokerService, type ReplicaLog } from '@milena/proto/admin/broker';
import type { ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { ResourceLink } from '../../cluster/links';
import { formatBytes } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { Checkbox, SearchField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';

/** To filter or sort, the gateway reads all replicas of the broker. */
const REFRESH_MS = 15_000;

const COLUMNS: readonly Column<ReplicaLog>[] = [
  { title: 'Topic', kind: 'text', sortField: 'topic', cell: ({ topic }) => <ResourceLink name={topic} /> },
  { title: 'Partition', kind: 'number', sortField: 'partition_index', cell: ({ partitionIndex }) => partitionIndex },
  {
    title: 'Role',
    cell: ({ leader }) => (leader ? <Badge tone="info">Leader</Badge> : <span className="muted">Follower</span>),
  },
  { title: 'Start offset', kind: 'number', cell: ({ logStartOffset }) => `${logStartOffset}` },
  { title: 'High watermark', kind: 'number', cell: ({ highWatermark }) => `${highWatermark}` },
  { title: 'End offset', kind: 'number', cell: ({ logEndOffset }) => `${logEndOffset}` },
  { title: 'Size', kind: 'number', sortField: 'size_bytes', cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
];

/** The replica logs on the disks of a broker such as `brokers/1`. */
export function ReplicaList({ broker }: { readonly broker: string }): ReactNode {
  const [search, setSearch] = useUrlState('search');
  const [leaders, setLeaders] = useUrlState('leaders');
  const orderBy = useOrderBy(COLUMNS);
  const filter = [search && `topic = ${filterLiteral(`topics/*${search.trim()}*`)}`, leaders && 'leader = true']
    .filter(Boolean)
    .join(' AND ');
  const list = usePagedList(
    BrokerService.method.listReplicaLogs,
    { parent: broker, filter, orderBy: orderBy[0] },
    { refetchInterval: REFRESH_MS },
  );
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search topics" value={search} onChange={setSearch} />
        <Checkbox label="Only leaders" value={leaders !== ''} onChange={(isOn) => setLeaders(isOn ? 'true' : '')} />
      </div>
      <ListTable
        list={list}
        label="Replicas"
        columns={COLUMNS}
        rows={({ replicaLogs }) => replicaLogs}
        rowKey={({ topic, partitionIndex }) => `${topic}/${partitionIndex}`}
        empty={filter === '' ? 'The broker has no replicas.' : 'No replica matches the filter.'}
        orderBy={orderBy}
      />
    </>
  );
}
