import type { BrokerRegistration } from '@milena/metadata';
import { startRpcSpan, type Span, type TraceContext, type Tracer } from '@milena/platform';
import type { PushRequest } from '@milena/zookeeper-controller';

/** Number of attempts of one request that are traced. The pusher itself retries until the broker's znode is gone. */
const ATTEMPTS_MAX = 3;

/** A metadata change, with the trace context of its cause if it has one. */
interface Change {
  readonly trace?: TraceContext;
}

/**
 * Traces the pushes to one broker: each request gets a client span, such as `LeaderAndIsr`, which covers all of its
 * attempts. If the broker does not respond, the span fails and no push is traced until the broker responds
 * again. A dead broker therefore neither holds a trace open nor adds spans to it later.
 */
export class PushTraces {
  /** The traced changes that are queued or in flight, each with the callbacks that wait for its end. */
  readonly #changes = new Map<Change, (() => void)[]>();
  #span: Span | undefined;
  #failedAttempts = 0;
  #isAbandoned = false;

  constructor(
    private readonly tracer: Tracer,
    private readonly broker: Pick<BrokerRegistration, 'id' | 'epoch'>,
  ) {}

  /** The client span of the request in flight; undefined if its next attempt is not traced. */
  get span(): Span | undefined {
    return this.#span;
  }

  /** Records that a change was queued. */
  add(change: Change): void {
    if (this.tracer.isOn && change.trace !== undefined && !this.#isAbandoned) this.#changes.set(change, []);
  }

  /** Records that a change was pushed completely, or dropped from the queue. */
  remove(change: Change): void {
    for (const resolve of this.#changes.get(change) ?? []) resolve();
    this.#changes.delete(change);
  }

  /** Starts the span of a request. `method` is `/package.Service/Method`. */
  startRequest(change: Change, method: string, { records, isFull }: PushRequest): void {
    this.#failedAttempts = 0;
    if (!this.#changes.has(change)) return;
    const attributes = {
      'milena.peer.node.id': this.broker.id,
      'milena.broker.epoch': this.broker.epoch,
      'milena.push.records': records.length,
      'milena.push.full_image': isFull,
    };
    this.#span = startRpcSpan(this.tracer, method, { kind: 'client', parent: change.trace, attributes });
  }

  /** Ends the span of the request in flight. `error` is the Kafka error name in the response. */
  responded(error: string | undefined): void {
    this.#endSpan(error);
    this.#isAbandoned = false;
  }

  attemptFailed(reason: string): void {
    this.#failedAttempts += 1;
    if (this.#failedAttempts === ATTEMPTS_MAX) this.abandon(reason);
  }

  /** Fails the span of the request in flight, and stops tracing until the broker responds. */
  abandon(error: string): void {
    this.#endSpan(error);
    this.#isAbandoned = true;
    for (const change of this.#changes.keys()) this.remove(change);
  }

  /** Resolves when the changes added so far will start no more spans, and their spans have ended. */
  async ended(): Promise<void> {
    await Promise.all([...this.#changes.values()].map((waiting) => new Promise<void>((end) => waiting.push(end))));
  }

  #endSpan(error: string | undefined): void {
    this.#span?.end(error);
    this.#span = undefined;
  }
}
