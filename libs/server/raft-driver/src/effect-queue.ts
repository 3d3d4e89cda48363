import type { QuorumState, RaftEffects } from '@milena/raft';

/** Carries out the state machine's effects in the order that RaftEffects specifies. */
export interface EffectQueue {
  /**
   * Enqueues effects, in the order they were produced. They are carried out at once unless a state write must come
   * first.
   */
  push(effects: RaftEffects): void;
  /** Resolves when no quorum state write is in progress. */
  idle(): Promise<void>;
  /** Discards all pending and future effects. */
  close(): void;
}

/** The callbacks through which an EffectQueue carries out effects. */
export interface EffectQueueOptions {
  /** Makes the quorum state durable. A rejection is fatal: no effect that depends on the state is carried out. */
  persist(state: QuorumState): Promise<void>;
  /** Carries out all effects other than `persist`. The queue never calls it re-entrantly. */
  carryOut(effects: RaftEffects): void;
  onFatal(error: unknown): void;
}

/**
 * Creates an EffectQueue. Effects accumulate while a write is in progress. Only the last quorum state among them is
 * written: each state supersedes the previous one, and none of the effects in between is externally visible yet.
 */
export function createEffectQueue({ persist, carryOut, onFatal }: EffectQueueOptions): EffectQueue {
  let waiting: RaftEffects[] = [];
  let busy = false;
  let closed = false;
  let writing: Promise<void> = Promise.resolve();

  function executeAll(effects: readonly RaftEffects[]): void {
    for (const each of effects) {
      if (!closed) carryOut(each);
    }
  }

  /** Carries out the waiting effects or, if any of them has a state to persist, starts that write first. */
  function drain(): void {
    busy = true;
    while (waiting.length > 0 && !closed) {
      const batch = waiting;
      waiting = [];
      const state = batch.findLast((effects) => effects.persist !== undefined)?.persist;
      if (state !== undefined) {
        writing = writeThenContinue(state, batch);
        return;
      }
      executeAll(batch);
    }
    busy = false;
  }

  async function writeThenContinue(state: QuorumState, batch: readonly RaftEffects[]): Promise<void> {
    try {
      await persist(state);
      executeAll(batch);
      drain();
    } catch (error) {
      close();
      onFatal(error);
    }
  }

  function close(): void {
    closed = true;
    waiting = [];
  }

  return {
    push(effects) {
      if (closed) return;
      waiting.push(effects);
      if (!busy) drain();
    },
    async idle() {
      while (busy && !closed) await writing;
      await writing;
    },
    close,
  };
}
