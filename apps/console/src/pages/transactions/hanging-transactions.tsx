import { useQuery } from '@connectrpc/connect-query';
import { TransactionService, type HangingTransaction } from '@milena/proto/admin/transaction';
import { useState, type ReactNode } from 'react';
import { Form } from 'react-aria-components';
import { useLocalPages } from '../../api/use-local-pages';
import { useCaller, useMay } from '../../caller/caller';
import { topicOf } from '../../cluster/topic-of';
import { UNKNOWN } from '../../format/numbers';
import { formatAge } from '../../format/time';
import { ActionButton, ActionForm } from '../../ui/action';
import { Button } from '../../ui/button';
import { DataTable, type Column } from '../../ui/data-table';
import { Checkbox, TextField } from '../../ui/fields';
import { Grpcurl } from '../../ui/grpcurl';
import { Empty, Notice, UnreachableNotice } from '../../ui/notices';
import { QueryView } from '../../ui/query-view';
import { useUrlState } from '../../ui/use-url-state';
import { PARTITION_COLUMNS, TransactionLink } from './transaction-cells';

const { findHangingTransactions, abortHangingTransaction } = TransactionService.method;

/** Finds and aborts hanging transactions (KIP-664). The search queries every broker, so it is not polled. */
export function HangingTransactions(): ReactNode {
  const may = useMay();
  const [topic, setTopic] = useUrlState('topic');
  const [recent, setRecent] = useUrlState('recent');
  const [typedTopic, setTypedTopic] = useState(topic);
  const enabled = topic === '' ? may('DESCRIBE', 'CLUSTER') : may('READ', 'TOPIC', topic);
  const request = { parent: topic && `topics/${topic}`, ...(recent !== '' && { minIdleDuration: { seconds: 0n } }) };
  const query = useQuery(findHangingTransactions, request, {
    enabled,
    refetchInterval: false,
    refetchOnWindowFocus: false,
  });
  const pages = useLocalPages(query.data?.transactions ?? []);
  const age = recent === '' ? ' among those that have been idle for transaction.max.timeout.ms' : '';
  return (
    <>
      <p className="muted">
        A hanging transaction is open in a partition, but its coordinator will never end it there. It blocks{' '}
        <code>read_committed</code> consumers and compaction.
      </p>
      <Form
        className="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          if (typedTopic.trim() !== topic) setTopic(typedTopic.trim());
          else if (enabled) void query.refetch();
        }}
      >
        <TextField label="Topic" placeholder="All topics" value={typedTopic} onChange={setTypedTopic} />
        <Button type="submit" isPending={query.isFetching}>
          Find
        </Button>
        <Checkbox
          label="Include recent transactions"
          value={recent !== ''}
          onChange={(isOn) => setRecent(isOn ? 'true' : '')}
        />
      </Form>
      {enabled ? (
        <QueryView query={query}>
          {({ truncated, unreachable }) => (
            <>
              <UnreachableNotice names={unreachable} />
              {truncated && <Notice tone="warning">Only the 1,000 oldest open transactions were examined.</Notice>}
              <DataTable
                label="Hanging transactions"
                columns={columns(() => void query.refetch())}
                rowKey={({ partition, producer }) => `${partition} ${producer?.producerId}`}
                empty={`No hanging transaction was found${age}.`}
                {...pages}
              />
            </>
          )}
        </QueryView>
      ) : (
        <Empty>Enter a topic that you may read. Searching all topics needs DESCRIBE on the cluster.</Empty>
      )}
      <Grpcurl method={findHangingTransactions} request={() => request} />
    </>
  );
}

const columns = (onAborted: () => void): readonly Column<HangingTransaction>[] => [
  ...PARTITION_COLUMNS,
  { title: 'Start offset', kind: 'number', cell: ({ producer }) => `${producer?.transactionStartOffset ?? UNKNOWN}` },
  { title: 'Producer id', kind: 'number', cell: ({ producer }) => `${producer?.producerId ?? UNKNOWN}` },
  {
    title: 'Transactional id',
    kind: 'text',
    cell: ({ transactionalId }) => (transactionalId === '' ? UNKNOWN : <TransactionLink id={transactionalId} />),
  },
  { title: 'Last record', cell: ({ producer }) => formatAge(producer?.lastTime) },
  { title: 'Actions', kind: 'actions', cell: (each) => <AbortButton transaction={each} onDone={onAborted} /> },
];

interface AbortButtonProps {
  readonly transaction: HangingTransaction;
  readonly onDone: () => void;
}

function AbortButton({ transaction: { partition, producer }, onDone }: AbortButtonProps): ReactNode {
  const may = useMay();
  const { clusterOperations } = useCaller();
  const transactionStartOffset = producer?.transactionStartOffset;
  if (transactionStartOffset === undefined) return null;
  const isAllowed = may('ALTER', 'CLUSTER') || clusterOperations.includes('CLUSTER_ACTION');
  return (
    <ActionButton label="Abort" title="Abort the hanging transaction" variant="quiet" isAllowed={isAllowed}>
      <ActionForm
        method={abortHangingTransaction}
        request={() => ({ name: partition, transactionStartOffset })}
        submitLabel="Abort transaction"
        confirmName={topicOf(partition)}
        onDone={onDone}
      >
        <p>
          The records of the transaction that starts at offset {`${transactionStartOffset}`} of <code>{partition}</code>{' '}
          will be hidden from <code>read_committed</code> consumers. This cannot be undone.
        </p>
        <Notice tone="warning">
          If the partition lost a commit marker, the records of this transaction in other partitions stay visible.
        </Notice>
      </ActionForm>
    </ActionButton>
  );
}
