import { MirrorService, type MirrorLink } from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { usePagedList } from '../../api/use-paged-list';
import { formatCount } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { Page } from '../../ui/page';
import { formatLagTime, idOf, LinkBadges } from './mirror-cells';

const COLUMNS: readonly Column<MirrorLink>[] = [
  { title: 'Link', kind: 'text', cell: ({ name }) => <Link href={`/mirrors/${idOf(name)}`}>{idOf(name)}</Link> },
  { title: 'State', cell: (link) => <LinkBadges link={link} /> },
  { title: 'Source', kind: 'text', cell: ({ settings }) => settings?.connection?.bootstrapServers.join(', ') },
  { title: 'Topics', kind: 'number', cell: ({ topicCount }) => formatCount(topicCount) },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatCount(lag) },
  { title: 'Lag time', kind: 'number', cell: ({ lagDuration }) => formatLagTime(lagDuration) },
];

export function LinkList(): ReactNode {
  const list = usePagedList(MirrorService.method.listMirrorLinks, {});
  return (
    <Page title="Mirrors" description="Links that copy topics from other clusters, with the same offsets.">
      <ListTable
        list={list}
        label="Links"
        columns={COLUMNS}
        rows={({ mirrorLinks }) => mirrorLinks}
        rowKey={({ name }) => name}
        empty={
          <>
            There is no link. Create one with <code>milena mirror create</code>.
          </>
        }
      />
    </Page>
  );
}
