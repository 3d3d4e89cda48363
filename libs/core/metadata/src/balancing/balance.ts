import type { Uuid } from '@milena/model';

/** The limits under which replicas are moved. */
export interface MoveLimits {
  /** Maximum number of partitions that move at once. In a request and a broker mode, 0 means the controller's default. */
  readonly concurrentMovesMax: number;
  /** Replication throttle, in bytes per second and broker; 0 for the brokers' default. */
  readonly throttleBytesPerSecond: number;
}

/** The execution of one plan of replica moves by the controller. A cluster has at most one (decision 62). */
export interface Balance extends MoveLimits {
  readonly id: Uuid;
  readonly reason: 'REQUESTED' | 'DECOMMISSION' | 'BROKER_JOINED';
  /** PREPARING: the plan is being written, in several batches. CANCELLING: the started moves are being reverted. */
  readonly state: 'PREPARING' | 'RUNNING' | 'CANCELLING' | 'COMPLETED' | 'CANCELLED';
  /** Start time, in milliseconds since the Unix epoch. */
  readonly startedAtMs: number;
  readonly totalMoves: number;
  readonly completedMoves: number;
  /** Moves that became stale: the topic was deleted, the partition was reassigned, or the target was cordoned. */
  readonly skippedMoves: number;
  readonly totalBytes: number;
  readonly completedBytes: number;
  /** Why the balance is stalled or was cancelled; empty otherwise. */
  readonly detail: string;
}

/** The planned change of one partition's replicas. */
export interface BalanceMove {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The replicas that the plan was computed from; for a partition that was being reassigned, its target replicas. */
  readonly from: readonly number[];
  /** The target replicas, preferred leader first. */
  readonly to: readonly number[];
  /** Estimated number of bytes to copy; 0 if unknown. */
  readonly bytes: number;
}

/** Whether there is a balance that has neither completed nor been cancelled. */
export function isBalanceActive(
  balance: Balance | undefined,
): balance is Balance & { readonly state: 'PREPARING' | 'RUNNING' | 'CANCELLING' } {
  return balance !== undefined && balance.state !== 'COMPLETED' && balance.state !== 'CANCELLED';
}

/** The key of a partition's move in `pendingMoves` and `startedMoves` of an image. */
export function moveKey({ topicId, partition }: Pick<BalanceMove, 'topicId' | 'partition'>): string {
  return `${topicId}:${partition}`;
}
