import { OBJECT_KEYS_MAX, type Clock, type ObjectStore } from '@milena/platform';
import type { BackupHolds } from '../backup-holds';
import type { StoreOwnership } from '../store/store-ownership';
import { deleteObjects } from './delete-objects';

/** Bounds the memory of the queue. Garbage beyond it is found again by a later sweep. */
const QUEUED_KEYS_MAX = 200_000;

/** Objects that no commit can refer to any more. They remain garbage after a change of leader. */
export interface Garbage {
  readonly keys: readonly string[];
  /** Called once. After an error, some of the objects may remain. */
  readonly onDone: (error: string | undefined) => void;
}

export interface ObjectDeleterOptions {
  readonly clock: Clock;
  readonly store: ObjectStore;
  readonly ownership: Pick<StoreOwnership, 'mayWrite' | 'check'>;
  /** `remote.log.delete.delay.ms`. */
  readonly delayMs: number;
  readonly backup: Pick<BackupHolds, 'holdGarbage'>;
  readonly signal: AbortSignal;
}

/**
 * Deletes the garbage of all partitions of a broker, in shared requests, once reads in flight have had time to end, and
 * the newest recovery point cannot refer to it.
 */
export class ObjectDeleter {
  readonly #queue: (Garbage & { readonly dueMs: number; readonly isHeld: () => boolean })[] = [];
  #queuedKeys = 0;
  #isRunning = false;

  constructor(private readonly options: ObjectDeleterOptions) {}

  add(garbage: Garbage): void {
    if (this.#queuedKeys >= QUEUED_KEYS_MAX) return garbage.onDone('Too many objects are waiting for deletion.');
    this.#queuedKeys += garbage.keys.length;
    const { clock, delayMs, backup } = this.options;
    this.#queue.push({ ...garbage, dueMs: clock.monotonicMs() + delayMs, isHeld: backup.holdGarbage() });
  }

  /** Deletes the objects whose delay has passed, unless an earlier call is still doing so. */
  async deleteDue(): Promise<void> {
    if (this.#isRunning) return;
    const { clock, store, ownership, signal } = this.options;
    const nowMs = clock.monotonicMs();
    const isDue = (): boolean => (this.#queue[0]?.dueMs ?? Infinity) <= nowMs && this.#queue[0]?.isHeld() === false;
    this.#isRunning = true;
    // Another cluster may have taken the prefix over, and may need these objects. So the owner is checked before each
    // request.
    while (isDue() && ownership.mayWrite && (await ownership.check())) {
      const batch: Garbage[] = [];
      let count = 0;
      while (count < OBJECT_KEYS_MAX && isDue()) {
        batch.push(...this.#queue.splice(0, 1));
        count += batch.at(-1)?.keys.length ?? 0;
      }
      this.#queuedKeys -= count;
      const deleted = await deleteObjects(
        store,
        batch.flatMap(({ keys }) => keys),
        signal,
      );
      for (const { onDone } of batch) onDone(deleted.ok ? undefined : deleted.error.message);
      if (!deleted.ok) break;
    }
    this.#isRunning = false;
  }
}
