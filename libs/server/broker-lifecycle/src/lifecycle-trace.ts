import type { Span, TraceContext, Tracer } from '@milena/platform';

/** How long the RPCs of one step are traced. A broker retries indefinitely, and its trace must not grow with that. */
const TRACED_RPCS_MS = 60_000;

type Step = 'register broker' | 'catch up with the metadata log' | 'wait until unfenced' | 'hand over leaderships';

/** Records a broker's start, re-registration and controlled shutdown, each as a trace with one span per step. */
export class LifecycleTrace {
  #root: Span | undefined;
  #step: { readonly name: Step; readonly span: Span; readonly startMs: number } | undefined;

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
    if (step === undefined || step.name === 'catch up with the metadata log') return undefined;
    return this.tracer.nowMs() - step.startMs < TRACED_RPCS_MS ? step.span.context : undefined;
  }

  /** Starts the trace of a registration. A broker registers again when the controller rejects its broker epoch. */
  registering({ isFirst }: { readonly isFirst: boolean }): void {
    this.end('STALE_BROKER_EPOCH');
    this.#begin(isFirst ? 'broker start' : 'broker re-registration', 'register broker');
  }

  registered(brokerEpoch: number): void {
    this.#root?.setAttribute('milena.broker.epoch', brokerEpoch);
    this.#enter('catch up with the metadata log');
  }

  /** Reports that the broker's metadata contains its registration. The trace ends once the broker is unfenced there. */
  caughtUp({ isFenced }: { readonly isFenced: boolean }): void {
    if (isFenced) this.#enter('wait until unfenced');
    else this.end();
  }

  /** Starts the trace of a controlled shutdown. */
  shuttingDown(brokerEpoch: number): void {
    this.end('broker stopped');
    this.#begin('broker shutdown', 'hand over leaderships');
    this.#root?.setAttribute('milena.broker.epoch', brokerEpoch);
  }

  /** Ends the trace in progress, if there is one. `error` marks it and its current step as failed. */
  end(error?: string): void {
    this.#step?.span.end(error);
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
    this.#step?.span.end();
    const span = this.tracer.startSpan(name, { parent: this.#root.context });
    this.#step = { name, span, startMs: this.tracer.nowMs() };
  }
}
