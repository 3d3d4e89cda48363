import { tableText } from '@milena/cli-runtime';
import { sizeText } from '@milena/model';
import type { BalancePlan, PlannedMove } from '@milena/proto/admin/balance';

type Change = BalancePlan['brokers'][number];

/** A plan for a person: the table of `moves`, which may be only the first ones, the brokers' loads, and the totals. */
export function planText(plan: BalancePlan, moves: readonly PlannedMove[]): string {
  const { moveCount, newReplicaCount, sizeBytes, brokers, warnings } = plan;
  const change = (text: (load: NonNullable<Change['before']>) => string | number) => (broker: Change) =>
    [...new Set([broker.before, broker.after].map((load) => (load === undefined ? '-' : text(load))))].join(' -> ');
  const brokerTable = tableText(brokers, [
    { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
    { heading: 'RACK', cell: ({ rack }) => rack || '-' },
    { heading: 'REPLICAS', cell: change((load) => load.replicaCount) },
    { heading: 'PREFERRED LEADERS', cell: change((load) => load.preferredLeaderCount) },
    { heading: 'SIZE', cell: change((load) => sizeText(load.sizeBytes)) },
  ]);
  const totals =
    moveCount === 0
      ? 'Nothing to move.'
      : `${moveCount} partition(s) change, ${newReplicaCount} replica(s) are copied, ${sizeText(sizeBytes)} in total.`;
  const notes = [...warnings.map((warning) => `Warning: ${warning}`), totals];
  return `${movesText(moves, moveCount)}${brokerTable}\n${notes.join('\n')}\n`;
}

function movesText(moves: readonly PlannedMove[], moveCount: number): string {
  if (moves.length === 0) return '';
  const table = tableText(moves, [
    { heading: 'TOPIC', cell: ({ partition }) => partition.split('/')[1] ?? '' },
    { heading: 'PARTITION', cell: ({ partition }) => partition.split('/')[3] ?? '' },
    { heading: 'FROM', cell: ({ replicaIds }) => replicaIds.join() },
    { heading: 'TO', cell: ({ targetReplicaIds }) => targetReplicaIds.join() },
    { heading: 'COPIES', cell: ({ sizeBytes }) => sizeText(sizeBytes) },
  ]);
  const rest = moveCount > moves.length ? `... and ${moveCount - moves.length} more; --all-moves lists them\n` : '';
  return `${table}${rest}\n`;
}
