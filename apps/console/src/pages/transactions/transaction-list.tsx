import { TransactionService, TransactionState, type Transaction } from '@milena/proto/admin/transaction';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { CoordinatorLink } from '../../cluster/links';
import { formatAge, formatTime } from '../../format/time';
import type { Column } from '../../ui/data-table';
import { Select, TextField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Empty } from '../../ui/notices';
import { useUrlState } from '../../ui/use-url-state';
import { TRANSACTION_STATES, TransactionLink, TransactionStateBadge } from './transaction-cells';

const stateName = (state: TransactionState): string => TransactionState[state].toLowerCase();
const STATES = {
  '': 'All states',
  ...Object.fromEntries([...TRANSACTION_STATES].map(([state, [label]]) => [stateName(state), label])),
};
const AGES = { '': 'At any time', '1m': 'Over 1 min ago', '15m': 'Over 15 min ago', '60m': 'Over 1 h ago' };

const COLUMNS: readonly Column<Transaction>[] = [
  { title: 'Transactional id', kind: 'text', cell: ({ transactionalId }) => <TransactionLink id={transactionalId} /> },
  { title: 'State', cell: ({ state }) => <TransactionStateBadge state={state} /> },
  { title: 'Started', cell: ({ startTime }) => <span title={formatTime(startTime)}>{formatAge(startTime)}</span> },
  { title: 'Coordinator', cell: ({ coordinatorId }) => <CoordinatorLink id={coordinatorId} /> },
  { title: 'Producer id', kind: 'number', cell: ({ producerId }) => `${producerId}` },
  { title: 'Epoch', kind: 'number', cell: ({ producerEpoch }) => producerEpoch },
];

export function TransactionList(): ReactNode {
  const [state, setState] = useUrlState('state');
  const [age, setAge] = useUrlState('age');
  const [producer, setProducer] = useUrlState('producer');
  const isValid = /^\d{0,15}$/.test(producer);
  const request = {
    states: [...TRANSACTION_STATES.keys()].filter((each) => stateName(each) === state),
    producerIds: isValid && producer !== '' ? [BigInt(producer)] : [],
    ...(/^\d{1,6}m$/.test(age) && { minDuration: { seconds: BigInt(parseInt(age)) * 60n } }),
  };
  const list = usePagedList(TransactionService.method.listTransactions, request, { enabled: isValid });
  const empty =
    state + age + producer === ''
      ? 'There is no transactional id that you may see. One appears when a producer with a transactional.id starts.'
      : 'No transactional id matches the filters.';
  return (
    <>
      <div className="toolbar">
        <Select<string> label="State" options={STATES} value={state} onChange={setState} />
        <Select<string> label="Started" options={AGES} value={age} onChange={setAge} />
        <TextField label="Producer id" value={producer} onChange={setProducer} />
      </div>
      {isValid ? (
        <ListTable
          list={list}
          label="Transactional ids"
          columns={COLUMNS}
          rows={({ transactions }) => transactions}
          rowKey={({ name }) => name}
          empty={empty}
        />
      ) : (
        <Empty>A producer id is a whole number of at most 15 digits.</Empty>
      )}
    </>
  );
}
