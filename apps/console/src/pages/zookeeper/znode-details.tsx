import { useQuery } from '@connectrpc/connect-query';
import { ZnodeService, type Znode, type ZnodeAclEntry, type ZnodeStat } from '@milena/proto/admin/znode';
import type { ReactNode } from 'react';
import { useCaller } from '../../caller/caller';
import { WhyButton } from '../../cluster/why-button';
import { formatCount } from '../../format/numbers';
import { formatTime } from '../../format/time';
import { BytesView } from '../../ui/bytes-view';
import { DataTable, type Column } from '../../ui/data-table';
import { Facts } from '../../ui/facts';
import { Grpcurl } from '../../ui/grpcurl';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { WatchesCard } from './watches-card';
import { SessionLink } from './znode-links';

const PERMISSIONS: Readonly<Record<string, string>> = { c: 'create', d: 'delete', r: 'read', w: 'write', a: 'admin' };

const ACL_COLUMNS: readonly Column<ZnodeAclEntry>[] = [
  { title: 'Identity', kind: 'text', cell: ({ scheme, id }) => `${scheme}:${id}` },
  {
    title: 'Permissions',
    kind: 'text',
    cell: ({ permissions }) =>
      permissions
        .split('')
        .map((letter) => PERMISSIONS[letter])
        .join(', ') || 'none',
  },
];

/** The data, stat, ACL and watches of a znode. */
export function ZnodeDetails({ path }: { readonly path: string }): ReactNode {
  const query = useQuery(ZnodeService.method.getZnode, { path });
  return (
    <div className="stack">
      <QueryView query={query}>{({ znode }) => znode && <Content znode={znode} />}</QueryView>
      {path.startsWith('/') && <WatchesCard description="On this path and below it." selection={{ path }} />}
    </div>
  );
}

function Content({ znode: { path, data, stat, acl } }: { readonly znode: Znode }): ReactNode {
  const { authorizerEnabled, superUser, clusterOperations } = useCaller();
  const mayReadHistory = !authorizerEnabled || superUser || clusterOperations.includes('CLUSTER_ACTION');
  return (
    <>
      <Card title={path} actions={mayReadHistory && path !== '/' && <WhyButton resource={`znodes${path}`} />}>
        {path === '/' && (
          <p className="muted">
            The tree has the znodes that clients created. Kafka’s own metadata, such as /brokers, is on the other pages.
          </p>
        )}
        <BytesView label="Data" bytes={data} />
        {stat && path !== '/' && <Stat stat={stat} />}
        <Grpcurl method={ZnodeService.method.getZnode} request={() => ({ path })} />
      </Card>
      <Card title="ACL">
        <DataTable
          label="ACL"
          columns={ACL_COLUMNS}
          rows={acl}
          rowKey={(_entry, index) => index}
          empty="The ACL has no entries."
        />
      </Card>
    </>
  );
}

function Stat({ stat }: { readonly stat: ZnodeStat }): ReactNode {
  const withZxid = (text: string, name: 'czxid' | 'mzxid' | 'pzxid'): ReactNode => (
    <>
      {text} <span className="muted">· {`${name} 0x${stat[name]?.toString(16)}`}</span>
    </>
  );
  return (
    <Facts
      items={{
        'Ephemeral owner': stat.ephemeralOwner === '' ? 'None' : <SessionLink id={stat.ephemeralOwner} />,
        Created: withZxid(formatTime(stat.createTime), 'czxid'),
        Modified: withZxid(formatTime(stat.updateTime), 'mzxid'),
        Children: withZxid(formatCount(stat.childCount), 'pzxid'),
        Versions: `data ${stat.version}, children ${stat.cversion}, ACL ${stat.aversion}`,
      }}
    />
  );
}
