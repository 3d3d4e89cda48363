import type { Balance, BalanceMove, MetadataImage, MetadataRecord } from '@milena/metadata';
import { SWEEP_STEP } from '../partitions/partition-sweep';

/** A balance that is about to be written to the metadata log. It has at most one move per partition. */
export interface BalancePlan extends Pick<
  Balance,
  'id' | 'reason' | 'startedAtMs' | 'concurrentMovesMax' | 'throttleBytesPerSecond'
> {
  readonly moves: readonly BalanceMove[];
}

/** The `detail` of a balance that was cancelled because its controller failed before it had written the plan. */
export const INTERRUPTED = 'the active controller changed before the plan was stored; start the balance again';

/** The first batch of a plan. The balance is RUNNING after it, or PREPARING if the plan needs more batches. */
export function firstPlanBatch({ moves, ...plan }: BalancePlan): readonly MetadataRecord[] {
  const totals = { totalMoves: moves.length, totalBytes: moves.reduce((sum, { bytes }) => sum + bytes, 0) };
  const progress = { completedMoves: 0, skippedMoves: 0, completedBytes: 0, detail: '' };
  const state = moves.length > SWEEP_STEP.recordsMax ? 'PREPARING' : 'RUNNING';
  return [{ type: 'BalanceRecord', ...plan, ...totals, ...progress, state }, ...moveRecords(moves, 0)];
}

/** The next batch of a plan, the last of which makes the balance RUNNING. Empty unless this plan is being written. */
export function nextPlanBatch(image: MetadataImage, { id, moves }: BalancePlan): readonly MetadataRecord[] {
  const { balance } = image;
  if (balance?.id !== id || balance.state !== 'PREPARING') return [];
  const written = image.pendingMoves.size;
  const records = moveRecords(moves, written);
  if (written + records.length < moves.length) return records;
  return [...records, { type: 'BalanceRecord', ...balance, state: 'RUNNING' }];
}

function moveRecords(moves: readonly BalanceMove[], first: number): readonly MetadataRecord[] {
  return moves.slice(first, first + SWEEP_STEP.recordsMax).map(({ topicId, partition, from, to, bytes }) => ({
    type: 'BalanceMoveRecord',
    move: { topicId, partition, from, to, bytes },
    state: 'PENDING',
  }));
}
