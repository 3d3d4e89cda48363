import { TransactionState } from '@milena/proto/admin/transaction';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { TopicLink } from '../../cluster/links';
import { topicOf } from '../../cluster/topic-of';
import type { Column } from '../../ui/data-table';
import { Badge, type Tone } from '../../ui/notices';

/** The label and the tone of each state. */
export const TRANSACTION_STATES: ReadonlyMap<TransactionState, readonly [string, Tone]> = new Map([
  [TransactionState.ONGOING, ['Ongoing', 'info']],
  [TransactionState.PREPARE_COMMIT, ['Prepare commit', 'warning']],
  [TransactionState.PREPARE_ABORT, ['Prepare abort', 'warning']],
  [TransactionState.COMPLETE_COMMIT, ['Complete commit', 'success']],
  [TransactionState.COMPLETE_ABORT, ['Complete abort', 'neutral']],
  [TransactionState.EMPTY, ['Empty', 'neutral']],
]);

export function TransactionStateBadge({ state }: { readonly state: TransactionState }): ReactNode {
  const [label, tone] = TRANSACTION_STATES.get(state) ?? ['Unknown', 'neutral'];
  return <Badge tone={tone}>{label}</Badge>;
}

export function TransactionLink({ id }: { readonly id: string }): ReactNode {
  return <Link href={`/transactions/detail?${new URLSearchParams({ id })}`}>{id}</Link>;
}

/** The columns for the resource name of a partition. */
export const PARTITION_COLUMNS: readonly Column<{ readonly partition: string }>[] = [
  { title: 'Topic', kind: 'text', cell: ({ partition }) => <TopicLink topic={topicOf(partition)} /> },
  { title: 'Partition', kind: 'number', cell: ({ partition }) => partition.split('/')[3] },
];
