import { durationMs } from '@bufbuild/protobuf/wkt';
import { useQuery } from '@connectrpc/connect-query';
import { quantityText } from '@milena/model/quantity';
import { TransactionService } from '@milena/proto/admin/transaction';
import type { ReactNode } from 'react';
import { useLocalPages } from '../../api/use-local-pages';
import { useMay } from '../../caller/caller';
import { CoordinatorLink } from '../../cluster/links';
import { formatAge, formatTime } from '../../format/time';
import { DataTable } from '../../ui/data-table';
import { Facts } from '../../ui/facts';
import { Empty } from '../../ui/notices';
import { Card, Page } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { PARTITION_COLUMNS, TransactionStateBadge } from './transaction-cells';

export function TransactionPage({ id }: { readonly id: string }): ReactNode {
  const enabled = useMay()('DESCRIBE', 'TRANSACTIONAL_ID', id);
  const query = useQuery(TransactionService.method.getTransaction, { name: `transactions/${id}` }, { enabled });
  const pages = useLocalPages(query.data?.transaction?.partitions.map((partition) => ({ partition })) ?? []);
  return (
    <Page title={id} parent={{ label: 'Transactions', href: '/transactions' }}>
      {enabled ? (
        <QueryView query={query}>
          {({ transaction }) =>
            transaction && (
              <div className="columns">
                <Card title="Last transaction">
                  <Facts
                    items={{
                      State: <TransactionStateBadge state={transaction.state} />,
                      Started:
                        transaction.startTime &&
                        `${formatTime(transaction.startTime)} (${formatAge(transaction.startTime)})`,
                      Timeout: transaction.timeout && quantityText(BigInt(durationMs(transaction.timeout)), 'ms'),
                      'Producer id': `${transaction.producerId}`,
                      'Producer epoch': transaction.producerEpoch,
                      Coordinator: <CoordinatorLink id={transaction.coordinatorId} />,
                    }}
                  />
                </Card>
                <Card title="Partitions">
                  <DataTable
                    label="Partitions"
                    columns={PARTITION_COLUMNS}
                    rowKey={({ partition }) => partition}
                    empty="The transaction is not open in any partition that you may see."
                    {...pages}
                  />
                </Card>
              </div>
            )
          }
        </QueryView>
      ) : (
        <Empty>You need DESCRIBE on this transactional id to see it.</Empty>
      )}
    </Page>
  );
}
