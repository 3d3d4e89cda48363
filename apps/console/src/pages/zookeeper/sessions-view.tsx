import { durationMs } from '@bufbuild/protobuf/wkt';
import { quantityText } from '@milena/model/quantity';
import { ZnodeService, type ZnodeSession } from '@milena/proto/admin/znode';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { formatCount, UNKNOWN } from '../../format/numbers';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { useUrlState } from '../../ui/use-url-state';
import { WatchesCard } from './watches-card';
import { SessionLink, ZnodeLink } from './znode-links';

/** How many ephemeral znodes a row shows. The selected session shows all that the gateway returns. */
const PATHS_MAX = 3;

function Ephemerals({
  session,
  isSelected,
}: {
  readonly session: ZnodeSession;
  readonly isSelected: boolean;
}): ReactNode {
  const { ephemeralCount, ephemeralPaths } = session;
  const shown = isSelected ? ephemeralPaths : ephemeralPaths.slice(0, PATHS_MAX);
  if (ephemeralCount === 0) return UNKNOWN;
  return (
    <>
      {shown.map((path) => (
        <div key={path}>
          <ZnodeLink path={path} />
        </div>
      ))}
      {ephemeralCount > shown.length && (
        <span className="muted">{formatCount(ephemeralCount - shown.length)} not shown</span>
      )}
    </>
  );
}

/** The sessions of ZooKeeper clients, and the watches of the selected one. */
export function SessionsView(): ReactNode {
  const [selected] = useUrlState('id');
  const list = usePagedList(ZnodeService.method.listSessions, {});
  const columns: readonly Column<ZnodeSession>[] = [
    {
      title: 'Session',
      cell: ({ sessionId: id }) => (id === selected ? <strong className="mono">{id}</strong> : <SessionLink id={id} />),
    },
    { title: 'Client', cell: ({ clientAddress }) => clientAddress || <Badge tone="warning">Not connected</Badge> },
    { title: 'Shim', cell: ({ shimId }) => shimId ?? UNKNOWN },
    {
      title: 'Timeout',
      kind: 'number',
      cell: ({ timeout }) => timeout && quantityText(BigInt(durationMs(timeout)), 'ms'),
    },
    {
      title: 'Ephemeral znodes',
      kind: 'text',
      cell: (session) => <Ephemerals session={session} isSelected={session.sessionId === selected} />,
    },
  ];
  return (
    <>
      {selected !== '' && (
        <WatchesCard key={selected} description={`Of session ${selected}.`} selection={{ sessionId: selected }} />
      )}
      <ListTable
        list={list}
        label="Sessions"
        columns={columns}
        rows={({ sessions }) => sessions}
        rowKey={({ sessionId }) => sessionId}
        empty="No ZooKeeper client has a session."
      />
    </>
  );
}
