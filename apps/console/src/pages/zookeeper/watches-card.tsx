import { ZnodeService, type ZnodeWatch, ZnodeWatch_Kind as Kind } from '@milena/proto/admin/znode';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { Card } from '../../ui/page';
import { SessionLink, ZnodeLink } from './znode-links';

const COLUMNS: readonly Column<ZnodeWatch>[] = [
  { title: 'Path', kind: 'text', cell: ({ path }) => <ZnodeLink path={path} /> },
  { title: 'Kind', cell: ({ kind }) => Kind[kind].toLowerCase() },
  { title: 'Session', cell: ({ sessionId }) => <SessionLink id={sessionId} /> },
];

interface WatchesCardProps {
  readonly description: string;
  readonly selection: { readonly path: string } | { readonly sessionId: string };
}

/** The watches below a path, or those of a session. */
export function WatchesCard({ description, selection }: WatchesCardProps): ReactNode {
  const list = usePagedList(ZnodeService.method.listWatches, selection);
  return (
    <Card title="Watches" description={description}>
      <ListTable
        list={list}
        label="Watches"
        columns={COLUMNS}
        rows={({ watches }) => watches}
        rowKey={(_watch, index) => index}
        empty="No watch is set."
      />
    </Card>
  );
}
