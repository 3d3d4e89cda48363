import type { Span, TraceContext, Tracer } from '@milena/platform';

/** How long the RPCs of one step are traced. A broker retries indefinitely, and its trace must not grow with that. */
const TRACED_RPCS_MS = 60_000;

type Step = 'registering' | 'catching up' | 'unfencing' | 'shutting down';

/**
 * Records a broker's start, re-registration and controlled shutdown, each as a trace. The RPCs are children of the
 * root. Only catching up has a span of its own, because every other step consists of its RPCs.
 */
export class LifecycleTrace {
  #root: Span | undefined;
  #step: { readonly name: Step; readonly startMs: number; readonly span: Span | undefined } | undefined;

  constructor(
    private readonly tracer: Tracer,
    private readonly nodeId: number,
  ) {}

  get isOpen(): boolean {
    return this.#root !== undefined;
  }

  /** The parent of a RegisterBroker or BrokerHeartbeat call that is sent now; undefined if the call is not traced. */
  rpcParent(): TraceContext | undefined {
    const step = this.#step;
    // The heartbeats of a broker that is catching up change nothing.
    if (step === undefined || step.name === 'catching up') return undefined;
    return this.tracer.nowMs() - step.startMs < TRACED_RPCS_MS ? this.#root?.context : undefined;
  }

  /** Starts the trace of a registration. A broker registers again when the controller rejects its broker epoch. */
  registering({ isFirst }: { readonly isFirst: boolean }): void {
    this.end('STALE_BROKER_EPOCH');
    this.#begin(isFirst ? 'broker start' : 'broker re-registration', 'registering');
  }

  registered(brokerEpoch: number): void {
    this.#root?.setAttribute('milena.broker.epoch', brokerEpoch);
    this.#enter('catching up');
  }

  /** Reports that the broker's metadata contains its registration. The trace ends once the broker is unfenced there. */
  caughtUp({ isFenced }: { readonly isFenced: boolean }): void {
    if (isFenced) this.#enter('unfencing');
    else this.end();
  }

  /** Starts the trace of a controlled shutdown. */
  shuttingDown(brokerEpoch: number): void {
    this.end('broker stopped');
    this.#begin('broker shutdown', 'shutting down');
    this.#root?.setAttribute('milena.broker.epoch', brokerEpoch);
  }

  /** Ends the trace in progress, if there is one. `error` marks it and its current step as failed. */
  end(error?: string): void {
    this.#step?.span?.end(error);
    this.#root?.end(error);
    this.#step = undefined;
    this.#root = undefined;
  }

  #begin(name: string, step: Step): void {
    if (!this.tracer.isOn) return;
    this.#root = this.tracer.startSpan(name, { attributes: { 'milena.broker.id': this.nodeId } });
    this.#enter(step);
  }

  #enter(name: Step): void {
    if (this.#root === undefined || this.#step?.name === name) return;
    this.#step?.span?.end();
    const parent = this.#root.context;
    const span =
      name === 'catching up' ? this.tracer.startSpan('catch up with the metadata log', { parent }) : undefined;
    this.#step = { name, span, startMs: this.tracer.nowMs() };
  }
}
