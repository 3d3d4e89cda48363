import type { Balance, BalanceMove, MetadataImage, MetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import { CONCURRENT_MOVES_MAX } from './balancing-request-errors';
import { decommissionLimits } from './decommission-limits';
import { MoveBatch, type MoveContext } from './move-batch';
import { UnderReplicationScan } from './under-replication-scan';

/** Pending moves examined per step. Each adds at most two records to the batch. */
const MOVES_PER_STEP = 1_000;

/** Executes one RUNNING balance in steps. It holds only positions of scans, so a new controller simply starts them again. */
export class BalanceRun {
  readonly #scan = new UnderReplicationScan();
  #keys: Iterator<string> | undefined;

  constructor(readonly balanceId: Uuid) {}

  /** The next batch: ends the finished moves, starts pending ones up to the bound, and updates the progress. */
  step(image: MetadataImage, before: Balance, context: MoveContext): readonly MetadataRecord[] {
    const limits = (before.reason === 'DECOMMISSION' ? decommissionLimits(image, context.defaults) : undefined) ?? {};
    const batch = new MoveBatch(image, { ...before, ...limits }, context);
    const unfinished = [...image.startedMoves.values()].filter((move) => !batch.follow(move));
    const obstacles = unfinished.flatMap((move) => batch.obstacle(move) ?? []);
    // A move that waits, as for an offline partition, leaves its slot to another one.
    const slots = Math.min(batch.balance.concurrentMovesMax + obstacles.length, CONCURRENT_MOVES_MAX);
    const scanned = this.#scan.step(image);
    const isPaused = scanned === undefined || scanned.laggingBroker !== undefined;
    const hasSlot = (): boolean => unfinished.length + batch.startedCount < slots;
    for (const move of this.#nextPending(image, hasSlot)) batch.start(move, { isPaused });
    const { balance, records } = batch;
    const isComplete = balance.completedMoves + balance.skippedMoves >= balance.totalMoves;
    const isProgressing = records.length > 0 || obstacles.length < unfinished.length;
    const detail = isProgressing ? '' : (obstacles[0] ?? stallOf(image, batch, scanned?.laggingBroker));
    const isSame =
      records.length === 0 &&
      detail === before.detail &&
      balance.concurrentMovesMax === before.concurrentMovesMax &&
      balance.throttleBytesPerSecond === before.throttleBytesPerSecond;
    if (isSame && !isComplete) return [];
    return [...records, { type: 'BalanceRecord', ...balance, detail, state: isComplete ? 'COMPLETED' : 'RUNNING' }];
  }

  /** A large plan is examined round-robin across steps, so that moves that have to wait cannot starve the others. */
  *#nextPending({ pendingMoves }: MetadataImage, hasSlot: () => boolean): Iterable<BalanceMove> {
    if (this.#keys === undefined || pendingMoves.size <= MOVES_PER_STEP) this.#keys = pendingMoves.keys();
    for (let looked = 0; looked < MOVES_PER_STEP && hasSlot(); looked++) {
      const next = this.#keys.next();
      if (next.done === true) {
        this.#keys = undefined;
        return;
      }
      const move = pendingMoves.get(next.value);
      if (move !== undefined) yield move;
    }
  }
}

/** Why no pending move starts; empty if there is none. The text stays the same while its cause does. */
function stallOf(image: MetadataImage, batch: MoveBatch, laggingBroker: number | undefined): string {
  const [pending] = image.pendingMoves.values();
  if (pending === undefined) return '';
  if (laggingBroker === undefined) return batch.obstacle(pending) ?? '';
  return `paused while broker ${laggingBroker} has replicas that are catching up`;
}
