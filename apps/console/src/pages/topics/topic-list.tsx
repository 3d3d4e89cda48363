import { Code } from '@connectrpc/connect';
import { TopicService, type Topic } from '@milena/proto/admin/topic';
import { useState, type ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { TopicLink } from '../../cluster/links';
import { formatBytes, formatCount, formatMeasure } from '../../format/numbers';
import { ActionButton } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { Checkbox, SearchField, Select } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { Page } from '../../ui/page';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';
import { MirrorBadge } from './mirror-badge';
import { CreateTopicForm } from './topic-forms';
import { HEALTH_FILTERS, TopicHealth } from './topic-health';

/** The lag of a page of topics needs the offsets of all groups, so the list is polled less often than other views. */
const REFRESH_MS = 10_000;

const HEALTH_LABELS = Object.fromEntries(Object.entries(HEALTH_FILTERS).map(([key, [label]]) => [key, label]));

const number = (title: string, sortField: string, cell: Column<Topic>['cell']): Column<Topic> => ({
  title,
  sortField,
  cell,
  kind: 'number',
});

const COLUMNS: readonly Column<Topic>[] = [
  {
    title: 'Topic',
    kind: 'text',
    sortField: 'name',
    cell: ({ name, internal, tiered, configs, mirror }) => (
      <>
        <TopicLink topic={name.slice('topics/'.length)} /> {internal && <Badge>internal</Badge>}{' '}
        {!internal && configs['cleanup.policy']?.includes('compact') && <Badge>compacted</Badge>}
        {tiered && <Badge>tiered</Badge>}
        <MirrorBadge topic={name.slice('topics/'.length)} mirror={mirror} />
      </>
    ),
  },
  { title: 'Health', cell: (topic) => <TopicHealth topic={topic} /> },
  number('Partitions', 'partition_count', ({ partitionCount }) => formatCount(partitionCount)),
  number('Replicas', 'replication_factor', ({ replicationFactor }) => replicationFactor),
];

const RATE_COLUMNS: readonly Column<Topic>[] = [
  number('Records/s', 'records_in_per_second', ({ throughput }) => formatMeasure(throughput?.recordsInPerSecond)),
  number('In/s', 'bytes_in_per_second', ({ throughput }) => formatBytes(throughput?.bytesInPerSecond)),
  number('Out/s', 'bytes_out_per_second', ({ throughput }) => formatBytes(throughput?.bytesOutPerSecond)),
];

/** These columns need DESCRIBE on the cluster. */
const SIZE = number('Size', 'size_bytes', ({ sizeBytes, remoteBytes }) => (
  <>
    {formatBytes(sizeBytes)}
    {remoteBytes !== undefined && <div className="muted">{formatBytes(remoteBytes)} remote</div>}
  </>
));
const LAG = number('Highest lag', 'lag', ({ lag }) => formatCount(lag));

export function TopicList(): ReactNode {
  const may = useMay();
  const [search, setSearch] = useUrlState('q');
  const [internal, setInternal] = useUrlState('internal');
  const [health, setHealth] = useUrlState('health');
  const filter = [search && `name = ${filterLiteral(`topics/*${search.trim()}*`)}`, HEALTH_FILTERS[health]?.[1]]
    .filter(Boolean)
    .join(' AND ');
  const showsUsage = may('DESCRIBE', 'CLUSTER');
  const [hidesLag, setHidesLag] = useState(false);
  const showsLag = showsUsage && !hidesLag;
  const columns = [...COLUMNS, ...(showsUsage ? [SIZE] : []), ...RATE_COLUMNS, ...(showsLag ? [LAG] : [])];
  const orderBy = useOrderBy(columns, 'name');
  const list = usePagedList(
    TopicService.method.listTopics,
    {
      filter,
      orderBy: orderBy[0],
      includeInternal: internal !== '',
      includeSizes: showsUsage,
      includeHealth: true,
      includeThroughput: true,
      includeLag: showsLag,
    },
    { refetchInterval: REFRESH_MS },
  );
  // The gateway computes no lag in a cluster with too many committed offsets, but it still lists the topics.
  if (showsLag && list.query.error?.code === Code.FailedPrecondition) setHidesLag(true);
  const create = (
    <ActionButton label="Create topic" variant="primary" isAllowed={may('CREATE', 'TOPIC') || may('CREATE', 'CLUSTER')}>
      <CreateTopicForm />
    </ActionButton>
  );
  return (
    <Page title="Topics" actions={create}>
      <div className="toolbar">
        <SearchField label="Search topics" value={search} onChange={setSearch} />
        <Select label="Health" isLabelHidden options={HEALTH_LABELS} value={health} onChange={setHealth} />
        <Checkbox
          label="Internal topics"
          value={internal !== ''}
          onChange={(isOn) => setInternal(isOn ? 'true' : '')}
        />
      </div>
      <ListTable
        list={list}
        label="Topics"
        columns={columns}
        rows={({ topics }) => topics}
        rowKey={({ name }) => name}
        empty={filter === '' ? 'There are no topics that you may see.' : 'No topic matches the search.'}
        orderBy={orderBy}
      />
    </Page>
  );
}
