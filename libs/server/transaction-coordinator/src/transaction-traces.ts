import type { Platform } from '@milena/platform';
import { EPOCH_PER_TRANSACTION, type Transaction } from '@milena/transactions';
import { TransactionTrace, type Committed, type TransactionOutcome } from './transaction-trace';

/** The state of a transactional id before and after a write; undefined if the id does not exist. */
interface TransactionChange {
  readonly before: Transaction | undefined;
  readonly after: Transaction | undefined;
  /** Whether the write aborts a transaction that has timed out. */
  readonly isTimeout: boolean;
}

/** Traces the transactions of one coordinator, from the changes of state that it writes. */
export class TransactionTraces {
  readonly #open = new Map<string, TransactionTrace>();

  constructor(private readonly platform: Pick<Platform, 'tracer' | 'timers'>) {}

  /** Returns the trace of the id's current transaction; undefined if that is not traced. */
  find(transactionalId: string): TransactionTrace | undefined {
    return this.#open.get(transactionalId);
  }

  /** Records a write to `__transaction_state`. */
  onWrite(transactionalId: string, { before, after, isTimeout }: TransactionChange, committed: Committed): void {
    // The state is unchanged if the append failed.
    if (before === undefined || after === undefined || before === after) return;
    const { tracer } = this.platform;
    if (after.status === 'Ongoing') {
      if (before.status !== 'Ongoing' && tracer.admits('transaction')) this.#start(transactionalId, after, 0);
      this.find(transactionalId)?.onPartitionsAdded(committed);
    } else if (before.status === 'Ongoing') {
      const outcome = isTimeout ? 'timeout' : outcomeOf(before, after);
      // Operators search for failed transactions, so a busy producer must not use up their rate limit.
      const isFailed = outcome === 'timeout' || outcome === 'fenced';
      if (isFailed && !this.#open.has(transactionalId) && tracer.admits('failed transaction'))
        this.#start(transactionalId, before, Math.max(0, after.updatedMs - before.startedMs));
      this.find(transactionalId)?.onDecided(outcome, after, committed);
    } else {
      this.find(transactionalId)?.onCompleted(committed);
      this.#open.delete(transactionalId);
    }
  }

  /** Ends all traces, because this broker no longer coordinates the transactions. */
  close(): void {
    for (const trace of this.#open.values()) trace.end('NOT_COORDINATOR');
    this.#open.clear();
  }

  #start(transactionalId: string, transaction: Transaction, ageMs: number): void {
    this.#open.set(transactionalId, new TransactionTrace(this.platform, { transactionalId, transaction, ageMs }));
  }
}

function outcomeOf(ongoing: Transaction, decided: Transaction): TransactionOutcome {
  if (decided.status === 'PrepareCommit') return 'commit';
  // Below version 2 of KIP-890, only `fenceTransaction` bumps the epoch.
  if (decided.version >= EPOCH_PER_TRANSACTION || decided.producerEpoch === ongoing.producerEpoch) return 'abort';
  return 'fenced';
}
