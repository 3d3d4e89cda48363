import { MirrorService, type MirrorTopic } from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { formatCount } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { SearchField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Prose } from '../../ui/prose';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';
import { formatLagTime, idOf, lossesOf, TopicBadges } from './mirror-cells';

const COLUMNS: readonly Column<MirrorTopic>[] = [
  {
    title: 'Topic',
    kind: 'text',
    sortField: 'name',
    cell: ({ name, mirrorLink }) => <Link href={`/mirrors/${idOf(mirrorLink)}/${idOf(name)}`}>{idOf(name)}</Link>,
  },
  { title: 'State', cell: (topic) => <TopicBadges topic={topic} /> },
  { title: 'Partitions', kind: 'number', cell: ({ partitionCount }) => formatCount(partitionCount) },
  { title: 'Lag', kind: 'number', sortField: 'lag', cell: ({ lag }) => formatCount(lag) },
  { title: 'Lag time', kind: 'number', cell: (topic) => formatLagTime(topic.lagDuration) },
  {
    title: 'Details',
    kind: 'text',
    cell: (topic) => <Prose text={[topic.errorMessage || topic.waitingFor, ...lossesOf(topic)].join(' ')} />,
  },
];

/** The mirror topics of a link. */
export function MirrorTopicList({ link }: { readonly link: string }): ReactNode {
  const [search, setSearch] = useUrlState('q');
  const orderBy = useOrderBy(COLUMNS, 'name');
  const filter = search && `name = ${filterLiteral(`topics/*${search.trim()}*`)}`;
  const request = { parent: `mirrorLinks/${link}`, filter, orderBy: orderBy[0] };
  const list = usePagedList(MirrorService.method.listMirrorTopics, request);
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search topics" value={search} onChange={setSearch} />
      </div>
      <ListTable
        list={list}
        label="Mirror topics"
        columns={COLUMNS}
        rows={({ mirrorTopics }) => mirrorTopics}
        rowKey={({ name }) => name}
        empty={search === '' ? 'The link has no topic that you may see.' : 'No topic matches the search.'}
        orderBy={orderBy}
      />
    </>
  );
}
