import type { ControllerServer } from '@milena/controller-server';
import type { Span, TraceContext, Tracer } from '@milena/platform';
import type { AllPushes } from '../push/all-pushes';
import type { ControllerLeadership } from './controller-leadership';

/** The parts of a newly active controller whose work belongs to its failover. */
interface ActiveController {
  readonly leadership: ControllerLeadership;
  readonly controller: Pick<ControllerServer, 'firstSweep'>;
  readonly pushes: AllPushes;
}

/**
 * The trace `controller failover`. It starts when this broker has won the election, and ends when the brokers have
 * responded to the requests that carry the new partition leaders.
 */
export class FailoverTrace {
  readonly #root: Span;
  #leaderElections: Span | undefined;

  constructor(
    private readonly tracer: Tracer,
    { nodeId, epoch }: { readonly nodeId: number; readonly epoch: number },
  ) {
    const attributes = { 'milena.node.id': nodeId, 'milena.controller.epoch': epoch };
    this.#root = tracer.startSpan('controller failover', { attributes });
  }

  /** The context of the root span; undefined when tracing is off. */
  get context(): TraceContext | undefined {
    return this.#root.context;
  }

  /** Starts the span in which the cluster's znodes are read. The caller ends it. */
  startReading(): Span {
    return this.tracer.startSpan('read metadata from ZooKeeper', { parent: this.context });
  }

  /** Starts the span in which the partitions of dead brokers get new leaders, and returns its context. */
  startLeaderElections(): TraceContext | undefined {
    this.#leaderElections = this.tracer.startSpan('elect partition leaders', { parent: this.context });
    return this.#leaderElections.context;
  }

  /** Ends the trace of a controller that did not become active. */
  fail(): void {
    this.#end('failed to activate the controller');
  }

  /** Ends the trace after the leader elections and their pushes, or as failed if the leadership ends before that. */
  async endAfter({ leadership, controller, pushes }: ActiveController): Promise<void> {
    if (!this.tracer.isOn) return;
    await Promise.race([controller.firstSweep().then(() => pushes.tracesEnded()), leadership.over]);
    this.#end(leadership.isOver ? 'controller leadership ended' : undefined);
  }

  #end(error: string | undefined): void {
    this.#leaderElections?.end(error);
    this.#root.end(error);
  }
}
