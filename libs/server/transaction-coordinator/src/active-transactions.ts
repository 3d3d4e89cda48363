import { recordsOnly, ReplicatedCoordinator, type CoordinatorDependencies } from '@milena/coordinator-runtime';
import { failure, type ProducerId, type Result } from '@milena/model';
import { sleep } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import {
  abortTimedOut,
  completeTransaction,
  decodeTransactionRecord,
  encodeTransactionRecord,
  expireTransactionalIds,
  NEEDS_PRODUCER_ID,
  TransactionsImage,
  type Transaction,
  type TransactionDecision,
  type TransactionDecisionContext,
  type TransactionRecord,
} from '@milena/transactions';
import type { TransactionTrace } from './transaction-trace';
import { TransactionTraces } from './transaction-traces';

/** Timeout for a write to be committed. After it, clients retry. */
const WRITE_TIMEOUT_MS = 30_000;
/** Backoff between attempts to write a transaction's completion. */
const WRITE_RETRY_MS = 100;
const TIMEOUT_OPERATION = 'transaction timeout';

/** A transaction in PrepareCommit or PrepareAbort, whose markers must be written. */
export interface DecidedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
  /** The epoch of the coordinator that writes the markers. */
  readonly coordinatorEpoch: number;
  /** A sequence number that increases with each transaction that this coordinator ends. */
  readonly decision: number;
  /** Undefined if the transaction is not traced. */
  readonly trace: TransactionTrace | undefined;
}

/** The dependencies that all transaction coordinators of a broker share. */
export interface TransactionParts extends CoordinatorDependencies {
  /** `transactional.id.expiration.ms` */
  readonly expirationMs: number;
  readonly newProducerId: () => Promise<Result<ProducerId>>;
  /**
   * Writes the markers to all partitions. Resolves to true when done, or false once another coordinator takes over (see
   * `isOver`).
   */
  readonly finish: (decided: DecidedTransaction, isOver: () => boolean) => Promise<boolean>;
  /** Counts a prepared transaction whose markers have all been written. */
  readonly countCompleted: (prepared: Transaction) => void;
}

/** A function that decides a transaction request on the given image. */
export type Decide<Response> = (
  image: TransactionsImage,
  moment: TransactionDecisionContext,
) => TransactionDecision<Response | typeof NEEDS_PRODUCER_ID>;

/**
 * The active transaction coordinator of one `__transaction_state` partition. Decides requests and completes prepared
 * transactions.
 */
export class ActiveTransactions extends ReplicatedCoordinator<TransactionsImage, TransactionRecord> {
  /** Transactional ids that were written recently and may need markers once the write is committed. */
  readonly #decided = new Set<string>();
  /**
   * Transactions being completed. A failed completion write leaves one prepared, and must not trigger its markers
   * again.
   */
  readonly #finishing = new Set<Transaction>();
  /** When this coordinator first saw each open transaction, on the monotonic clock, by transactional id. */
  readonly #openSinceMs = new Map<string, number>();
  /** Undefined if tracing is off. */
  readonly #traces: TransactionTraces | undefined;
  #decisions = 0;
  #isClosed = false;

  constructor(
    private readonly parts: TransactionParts,
    partition: Partition,
    image: TransactionsImage,
  ) {
    super(parts, partition, {
      empty: TransactionsImage.empty,
      image,
      encode: encodeTransactionRecord,
      decode: recordsOnly(decodeTransactionRecord),
    });
    this.#traces = parts.platform.tracer.isOn ? new TransactionTraces(parts.platform) : undefined;
  }

  override start(leaderEpoch: number): void {
    super.start(leaderEpoch);
    for (const [transactionalId] of this.committed.entries()) this.#track(transactionalId);
    this.#finishDecided();
  }

  override highWatermarkMoved(): void {
    super.highWatermarkMoved();
    this.#finishDecided();
  }

  override close(): void {
    this.#isClosed = true;
    this.#traces?.close();
    super.close();
  }

  /**
   * Runs a decision and resolves once its records are committed. Allocates a producer id first if the decision needs
   * one.
   */
  async decide<Response>(operation: string, decide: Decide<Response>): Promise<Result<Response>> {
    const first = await this.#submit(operation, decide);
    if (!first.ok) return first;
    if (first.value !== NEEDS_PRODUCER_ID) return { ok: true, value: first.value };
    const fresh = await this.parts.newProducerId();
    if (!fresh.ok) return fresh;
    const second = await this.#submit(operation, decide, fresh.value);
    if (!second.ok) return second;
    if (second.value === NEEDS_PRODUCER_ID)
      return failure('UNKNOWN_SERVER_ERROR', 'The transaction coordinator unexpectedly needed a second producer id.');
    return { ok: true, value: second.value };
  }

  abortTimedOut(): void {
    const nowMs = this.parts.platform.clock.monotonicMs();
    const observedMs = (transactionalId: string): number => nowMs - (this.#openSinceMs.get(transactionalId) ?? nowMs);
    void this.#cleanUp(TIMEOUT_OPERATION, (image, { wallMs }) => abortTimedOut(image, { wallMs, observedMs }));
  }

  expireTransactionalIds(): void {
    const { expirationMs } = this.parts;
    void this.#cleanUp('transactional id expiration', (image, { wallMs }) =>
      expireTransactionalIds(image, { wallMs, expirationMs }),
    );
  }

  /** Runs a cleanup. If it fails, the next periodic run does the work. */
  async #cleanUp(operation: string, decide: Decide<void>): Promise<void> {
    const done = await this.#submit(operation, decide);
    if (done.ok || this.#isClosed) return;
    this.parts.platform.logger.warn('failed to clean up transactions; retrying at the next periodic cleanup', {
      operation,
      error: done.error.message,
    });
  }

  #submit<Response>(
    operation: string,
    decide: Decide<Response>,
    freshProducerId?: ProducerId,
  ): Promise<Result<Response | typeof NEEDS_PRODUCER_ID>> {
    const wallMs = this.parts.platform.clock.wallMs();
    const moment = freshProducerId === undefined ? { wallMs } : { wallMs, freshProducerId };
    let written: readonly TransactionRecord[] = [];
    const before = this.state.latest;
    const outcome = this.state.submit(
      (image) => {
        const { records, response } = decide(image, moment);
        written = records;
        return { records, respond: () => response };
      },
      { operation, timeoutMs: WRITE_TIMEOUT_MS, startTrace: undefined },
    );
    for (const record of written) {
      if (record.type !== 'Transaction') continue;
      const { transactionalId: id } = record;
      this.#track(id);
      const isTimeout = operation === TIMEOUT_OPERATION;
      this.#traces?.onWrite(id, { before: before.find(id), after: this.state.latest.find(id), isTimeout }, outcome);
    }
    // Without followers, the high watermark advanced inside the append, before the state had registered the batch.
    this.highWatermarkMoved();
    return outcome;
  }

  /** Takes note of a transactional id that was loaded or written. */
  #track(transactionalId: string): void {
    this.#decided.add(transactionalId);
    if (this.state.latest.find(transactionalId)?.status !== 'Ongoing') this.#openSinceMs.delete(transactionalId);
    else if (!this.#openSinceMs.has(transactionalId))
      this.#openSinceMs.set(transactionalId, this.parts.platform.clock.monotonicMs());
  }

  /**
   * Starts writing markers for prepared transactions. Driven by committed state, since the request may have timed out.
   */
  #finishDecided(): void {
    for (const transactionalId of this.#decided) {
      const transaction = this.committed.find(transactionalId);
      if (transaction !== this.state.latest.find(transactionalId)) continue;
      this.#decided.delete(transactionalId);
      const isDecided = transaction?.status === 'PrepareCommit' || transaction?.status === 'PrepareAbort';
      if (!isDecided || this.#finishing.has(transaction)) continue;
      this.#finishing.add(transaction);
      void this.#finish(transactionalId, transaction).finally(() => this.#finishing.delete(transaction));
    }
  }

  async #finish(transactionalId: string, transaction: Transaction): Promise<void> {
    const coordinatorEpoch = this.state.epoch;
    if (coordinatorEpoch === undefined) return;
    const trace = this.#traces?.find(transactionalId);
    const decided = { transactionalId, transaction, coordinatorEpoch, decision: (this.#decisions += 1), trace };
    const isDone = await this.parts.finish(decided, () => this.#isClosed);
    if (isDone) this.parts.countCompleted(transaction);
    // Until this is written the producer cannot begin its next transaction.
    for (let isKnown = !isDone; !isKnown && !this.#isClosed;) {
      const completed = await this.#submit('transaction completion', (image, { wallMs }) =>
        completeTransaction(image, { transactionalId, decided: transaction }, wallMs),
      );
      isKnown = completed.ok;
      if (!isKnown) await sleep(this.parts.platform.timers, WRITE_RETRY_MS);
    }
  }
}
