import { useQuery } from '@connectrpc/connect-query';
import { TopicService, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { ResourceLink } from '../../cluster/links';
import { formatByteRate } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { Card } from '../../ui/page';

const REQUEST = {
  filter: 'bytes_in_per_second > 0 OR bytes_out_per_second > 0',
  orderBy: 'bytes_in_per_second desc, bytes_out_per_second desc',
  pageSize: 8,
};

const COLUMNS: readonly Column<Topic>[] = [
  {
    title: 'Topic',
    cell: ({ name }) => (
      <span className="overview-name">
        <ResourceLink name={name} />
      </span>
    ),
  },
  { title: 'In', kind: 'number', cell: ({ throughput }) => formatByteRate(throughput?.bytesInPerSecond) },
  { title: 'Out', kind: 'number', cell: ({ throughput }) => formatByteRate(throughput?.bytesOutPerSecond) },
];

export function BusiestTopics(): ReactNode {
  const query = useQuery(TopicService.method.listTopics, REQUEST);
  return (
    <Card title="Busiest topics">
      <ListTable
        list={{ query }}
        label="Busiest topics"
        columns={COLUMNS}
        rows={({ topics }) => topics}
        rowKey={({ name }) => name}
        empty="No client is producing or consuming records."
      />
    </Card>
  );
}
