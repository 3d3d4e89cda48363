import { hasRemoteRecords, type Offset, type RemoteLogState } from '@milena/model';
import { SerialQueue, Waiters } from '@milena/platform';
import { Attempts, type AttemptFailure } from './attempts';
import type { LeaderContext } from './leader-context';

/**
 * Commits the states of one remote log, one at a time. An object's name contains the version of its commit, so the turn
 * of an upload lasts from its first object to its commit.
 */
export class Committer {
  readonly attempts: Attempts;
  readonly #imageChanged = new Waiters();
  readonly #turns = new SerialQueue();

  constructor(private readonly context: LeaderContext) {
    this.attempts = new Attempts(context, 'commit');
  }

  /** Runs `work` when all earlier work has ended. No other commit of this leader begins meanwhile. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.run(work);
  }

  /** Must be called when the committed state may have changed, and when the leadership has ended. */
  wake(): void {
    this.#imageChanged.wake();
  }

  /**
   * Sends a commit until the metadata image shows its version, so that an outage of the controller wastes no upload.
   * Resolves to undefined if the image has this very state. Only the image decides, because a response can be lost.
   */
  async commit(next: RemoteLogState, uploadOffset: Offset | undefined): Promise<AttemptFailure | undefined> {
    const { controller, partition, leaderEpoch, access, platform, taskIntervalMs } = this.context;
    const { localStarts } = partition.tiering.committed ?? {};
    // No manifest has this field, so a state that was derived from one lacks it.
    const isCarried = localStarts !== undefined && partition.settings.tiering === undefined && hasRemoteRecords(next);
    const state = isCarried ? { localStarts, ...next } : next;
    const isOpen = (): boolean => !access.signal.aborted && (partition.tiering.committed?.version ?? 0) < state.version;
    while (isOpen()) {
      const result = await controller.commit({ ...access.partition, leaderEpoch, state, uploadOffset });
      if (!isOpen()) break;
      const failure = result.ok
        ? undefined
        : unavailable(`Failed to commit to the controller: ${result.error.message}`);
      this.attempts.ended(failure);
      // The topic's config has changed, and the controller will never accept this state.
      if (!result.ok && result.error.code === 'INVALID_REQUEST') return failure;
      const dueMs = platform.clock.monotonicMs() + (result.ok ? taskIntervalMs : this.attempts.backoffMs);
      let isWoken = true;
      while (isWoken && isOpen())
        isWoken = await this.#imageChanged.wait(platform.timers, Math.max(0, dueMs - platform.clock.monotonicMs()));
    }
    this.attempts.ended(undefined);
    const { version, manifest, startOffset } = partition.tiering.committed ?? {};
    const isCommitted = version === state.version && manifest === state.manifest && startOffset === state.startOffset;
    return isCommitted ? undefined : unavailable('Another commit or another leader has replaced the commit.');
  }
}

function unavailable(message: string): AttemptFailure {
  return { reason: 'controller-unavailable', message };
}
