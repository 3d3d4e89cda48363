import { useQuery } from '@connectrpc/connect-query';
import {
  Balance_Reason as Reason,
  Balance_State as State,
  BalanceService,
  type Balance,
} from '@milena/proto/admin/balance';
import type { Reassignment } from '@milena/proto/admin/placement';
import { TopicService } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { ResourceLink } from '../../cluster/links';
import { formatByteRate, formatBytes, formatCount, UNKNOWN } from '../../format/numbers';
import { formatTime } from '../../format/time';
import { ActionButton, ActionForm } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { Facts } from '../../ui/facts';
import { ListTable } from '../../ui/list-table';
import { Badge, Notice } from '../../ui/notices';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { BalancePlanCard } from './balance-plan';
import { Progress } from './bars';

const REFRESH_MS = 2_000;

const STATES: Partial<Record<State, ReactNode>> = {
  [State.PREPARING]: <Badge tone="info">Preparing</Badge>,
  [State.RUNNING]: <Badge tone="info">Running</Badge>,
  [State.CANCELLING]: <Badge tone="warning">Cancelling</Badge>,
  [State.COMPLETED]: <Badge tone="success">Completed</Badge>,
  [State.CANCELLED]: <Badge>Cancelled</Badge>,
};
const REASONS: Partial<Record<Reason, string>> = {
  [Reason.REQUESTED]: 'Requested by an operator.',
  [Reason.DECOMMISSION]: 'Part of a decommission. To cancel a decommission, recommission its broker.',
  [Reason.BROKER_JOINED]: 'Started by the controller, because a new broker joined.',
};

const REASSIGNMENT_COLUMNS: readonly Column<Reassignment>[] = [
  { title: 'Partition', kind: 'text', cell: ({ partition }) => <ResourceLink name={partition} /> },
  { title: 'Adding brokers', cell: ({ addingReplicaIds }) => addingReplicaIds.join(', ') || UNKNOWN },
  { title: 'Removing brokers', cell: ({ removingReplicaIds }) => removingReplicaIds.join(', ') || UNKNOWN },
  { title: 'ISR', cell: ({ isrIds }) => isrIds.join(', ') },
];

const isActive = ({ state }: Balance): boolean => state !== State.COMPLETED && state !== State.CANCELLED;

/** The running balance with its moves; otherwise a new plan, and the outcome of the last balance. */
export function BalanceView(): ReactNode {
  const query = useQuery(BalanceService.method.getBalance, {}, { refetchInterval: REFRESH_MS });
  return (
    <QueryView query={query}>
      {({ balance }) => (
        <>
          {balance && <BalanceCard balance={balance} />}
          {/* The key computes a new plan also after a balance that ended between two refreshes. */}
          {balance && isActive(balance) ? <Reassignments /> : <BalancePlanCard key={balance?.uid} />}
        </>
      )}
    </QueryView>
  );
}

function BalanceCard({ balance }: { readonly balance: Balance }): ReactNode {
  const { state, reason, moveCount, completedMoveCount, skippedMoveCount, sizeBytes, detail } = balance;
  const mayCancel = useMay()('ALTER', 'CLUSTER') && state <= State.RUNNING && reason !== Reason.DECOMMISSION;
  const skipped = skippedMoveCount === 0 ? '' : `, ${formatCount(skippedMoveCount)} skipped`;
  return (
    <Card
      title={isActive(balance) ? 'Balance in progress' : 'Last balance'}
      description={REASONS[reason]}
      actions={
        <>
          {STATES[state]}
          <ActionButton label="Cancel balance" variant="danger" isAllowed={mayCancel}>
            <ActionForm method={BalanceService.method.cancelBalance} request={() => ({})} submitLabel="Cancel balance">
              <p>The moves in progress are reverted. Completed moves stay.</p>
            </ActionForm>
          </ActionButton>
        </>
      }
    >
      {isActive(balance) && <Progress label="Moves" done={completedMoveCount + skippedMoveCount} total={moveCount} />}
      {detail !== '' && <Notice tone={isActive(balance) ? 'warning' : 'neutral'}>{detail}</Notice>}
      <Facts
        items={{
          Started: formatTime(balance.startTime),
          Moves: `${formatCount(completedMoveCount)} of ${formatCount(moveCount)} completed${skipped}`,
          Copied:
            sizeBytes > 0n ? `${formatBytes(balance.completedSizeBytes)} of ${formatBytes(sizeBytes)}` : undefined,
          'Concurrent moves': isActive(balance) ? formatCount(balance.maxConcurrentMoves) : undefined,
          Throttle: balance.throttleBytesPerSecond > 0n ? formatByteRate(balance.throttleBytesPerSecond) : undefined,
        }}
      />
    </Card>
  );
}

function Reassignments(): ReactNode {
  const list = usePagedList(TopicService.method.listReassignments, { parent: 'topics/-' });
  return (
    <Card title="Moves in progress">
      <ListTable
        list={list}
        label="Moves in progress"
        columns={REASSIGNMENT_COLUMNS}
        rows={({ reassignments }) => reassignments}
        rowKey={({ partition }) => partition}
        empty="No partition is being copied right now."
      />
    </Card>
  );
}
