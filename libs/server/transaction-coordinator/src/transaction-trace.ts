import type { Result } from '@milena/model';
import { clipAttribute, type Platform, type Span, type Timer, type TraceContext, type Tracer } from '@milena/platform';
import type { Transaction } from '@milena/transactions';
import { partitionSetAttributes } from './partition-set-attributes';

/** Maximum number of `add partitions` spans in a trace. A producer may add each partition on its own. */
const ADD_SPANS_MAX = 20;
/** Maximum number of marker requests in a trace. Requests to an unreachable broker are retried without end. */
const MARKER_SPANS_MAX = 100;
/** A trace ends this long after the decision, so that a transaction whose markers are stuck is exported. */
const COMPLETION_MAX_MS = 60_000;

/** How a transaction ended. With `timeout` and `fenced`, the coordinator aborted it. */
export type TransactionOutcome = 'commit' | 'abort' | 'timeout' | 'fenced';

const ERRORS: Partial<Record<TransactionOutcome, string>> = {
  timeout: 'transaction timed out',
  fenced: 'PRODUCER_FENCED',
};

/** Resolves when a write to `__transaction_state` is committed or has failed. */
export type Committed = Promise<Result<unknown>>;

/** The spans of one transaction on its coordinator. */
export class TransactionTrace {
  readonly #root: Span;
  #addsLeft = ADD_SPANS_MAX;
  #markersLeft = MARKER_SPANS_MAX;
  #omitted = 0;
  #outcome: TransactionOutcome | undefined;
  #timer: Timer | undefined;
  #endPrepare: (() => void) | undefined;
  #isEnded = false;

  /** Starts the root span. `ageMs` is the time since the transaction began. */
  constructor(
    private readonly platform: Pick<Platform, 'tracer' | 'timers'>,
    { transactionalId, transaction, ageMs }: { transactionalId: string; transaction: Transaction; ageMs: number },
  ) {
    const { tracer } = platform;
    const attributes = {
      'messaging.system': 'kafka',
      'milena.transactional.id': clipAttribute(transactionalId),
      'milena.producer.id': transaction.producerId,
      'milena.producer.epoch': transaction.producerEpoch,
    };
    // Kind `server`, because transactions are on the data path and must be subject to the sampler.
    this.#root = tracer.startSpan('transaction', { kind: 'server', startMs: tracer.nowMs() - ageMs, attributes });
  }

  /** Records the write that adds partitions. */
  onPartitionsAdded(committed: Committed): void {
    if (this.#addsLeft-- > 0) this.#write('add partitions', committed);
    else this.#omitted += 1;
  }

  /** Records the write of PrepareCommit or PrepareAbort. */
  onDecided(outcome: TransactionOutcome, { partitions, version }: Transaction, committed: Committed): void {
    this.#outcome = outcome;
    const attributes = { 'milena.transaction.outcome': outcome, ...partitionSetAttributes(partitions) };
    for (const [name, value] of Object.entries(attributes)) this.#root.setAttribute(name, value);
    // Only EndTxn reveals the client's version.
    if (ERRORS[outcome] === undefined) this.#root.setAttribute('milena.transaction.version', version);
    this.#endPrepare = this.#write(outcome === 'commit' ? 'prepare commit' : 'prepare abort', committed);
    this.#timer = this.platform.timers.after(COMPLETION_MAX_MS, () => this.end('transaction did not complete'));
  }

  /** Calls `start` for the span of one marker request; undefined if the trace is full or has ended. */
  startMarkers(start: (tracer: Tracer, parent: TraceContext | undefined) => Span): Span | undefined {
    // Markers are sent when the decision is committed, before its promise is observed. The spans must keep that order.
    this.#endPrepare?.();
    if (this.#markersLeft-- <= 0) this.#omitted += 1;
    return this.#markersLeft < 0 || this.#isEnded ? undefined : start(this.platform.tracer, this.#root.context);
  }

  /** Records the write of CompleteCommit or CompleteAbort, and ends the trace after it. */
  onCompleted(committed: Committed): void {
    this.#write(this.#outcome === 'commit' ? 'complete commit' : 'complete abort', committed);
    void committed.then((write) => this.end(write.ok ? undefined : write.error.code));
  }

  /** Ends the root span, once. A timeout or fencing takes precedence over `error`. */
  end(error: string | undefined): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#timer?.cancel();
    if (this.#omitted > 0) this.#root.setAttribute('milena.spans.omitted', this.#omitted);
    this.#root.end((this.#outcome && ERRORS[this.#outcome]) ?? error);
  }

  /** Starts a span that ends with `committed`. Returns a function that ends it earlier. */
  #write(name: string, committed: Committed): () => void {
    let span = this.#isEnded ? undefined : this.platform.tracer.startSpan(name, { parent: this.#root.context });
    const end = (error?: string): void => {
      span?.end(error);
      span = undefined;
    };
    void committed.then((write) => end(write.ok ? undefined : write.error.code));
    return end;
  }
}
