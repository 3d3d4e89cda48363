import type { CoordinatorRecord } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { Moment } from './moment';
import type { RebalanceStep } from './rebalance-step';

/** A callback that receives a response. */
export type Respond<Response> = (response: Response) => void;

/** Records to append as one atomic batch. */
export interface GroupWrite {
  /** What is being written, for spans and logs. */
  readonly operation: string;
  readonly records: readonly CoordinatorRecord[];
  /**
   * Called once, in a later step: with undefined if the records are committed, or with an error if their fate is
   * unknown.
   */
  settled(error: ErrorName | undefined): void;
}

/** A write as the host receives it. The host calls `settled` once, with the outcome and the current time. */
export interface RequestedWrite {
  readonly operation: string;
  readonly records: readonly CoordinatorRecord[];
  settled(error: ErrorName | undefined, now: Moment): void;
}

/** A group coordinator event that is counted in metrics. */
export type GroupEvent = 'completed rebalance' | 'offset commit' | 'offset expiration' | 'offset deletion';

/** The effects that a group coordinator needs its host to perform. */
export interface CoordinatorOutputs {
  /** Appends records and reports the outcome later, never synchronously. */
  write(write: RequestedWrite): void;
  count(event: GroupEvent, amount: number): void;
  /** Receives the steps of rebalances, in order with the writes. Undefined if the host does not observe them. */
  readonly onRebalanceStep: ((step: RebalanceStep) => void) | undefined;
}

/**
 * Buffers the responses, writes and metrics of one step until the step ends, so that callbacks always see the
 * coordinator in a consistent state.
 */
export class Outbox {
  #effects: (() => void)[] = [];

  constructor(
    private readonly outputs: CoordinatorOutputs,
    /** Runs a write's completion callback as a step of its own. */
    private readonly inStep: (now: Moment, run: () => void) => void,
  ) {}

  addResponse<Response>(respond: Respond<Response>, response: Response): void {
    this.#effects.push(() => respond(response));
  }

  write(write: GroupWrite): void {
    const { operation, records } = write;
    const settled: RequestedWrite['settled'] = (error, now) => this.inStep(now, () => write.settled(error));
    this.#effects.push(() => this.outputs.write({ operation, records, settled }));
  }

  count(event: GroupEvent, amount = 1): void {
    this.#effects.push(() => this.outputs.count(event, amount));
  }

  report(step: RebalanceStep): void {
    const { onRebalanceStep } = this.outputs;
    if (onRebalanceStep !== undefined) this.#effects.push(() => onRebalanceStep(step));
  }

  /** Runs the buffered effects in order. */
  flush(): void {
    const effects = this.#effects;
    this.#effects = [];
    for (const effect of effects) effect();
  }
}
