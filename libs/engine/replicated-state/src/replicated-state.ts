import { failure, invariant, type Failure, type Offset, type Result } from '@milena/model';
import type { CallOrigin, Span, Timers, TraceContext, Tracer } from '@milena/platform';
import type { LeadershipFailures } from './leadership-failures';
import { ParkedResponses } from './parked-responses';
import { RecentCalls, type ExecutedCall } from './recent-calls';
import type { CommittedValues, Decide, Decision, ReplicatedLog, StateMachine } from './state-machine';

export interface ReplicatedStateOptions<State, R, Written = Uint8Array, Read = Buffer> {
  readonly machine: StateMachine<State, R, Written, Read>;
  readonly log: ReplicatedLog<Written>;
  readonly failures: LeadershipFailures;
  readonly timers: Timers;
  readonly tracer: Tracer;
  /** Maximum number of waiting responses, and of uncommitted batches. Further requests are rejected. */
  readonly maxParked: number;
  /** Called before each append with the latest state. If it returns an error, nothing is appended. */
  readonly changeError: (state: State, records: readonly R[]) => Failure | undefined;
}

/** The options of one request. A request with the `callId` of an earlier one is treated as a retry of it. */
export interface SubmitOptions extends CallOrigin {
  /** Name of the operation, used in trace spans. */
  readonly operation: string;
  /** How long the response may wait for the commit. */
  readonly timeoutMs: number;
  /**
   * Starts a trace for a request without `trace`. It is called only if the decision has records. `startMs` is the
   * reading of `Tracer.nowMs` before the decision. A request with neither option makes no spans.
   */
  readonly startTrace: ((startMs: number) => TraceContext | undefined) | undefined;
}

/** The state after a batch that this leader appended. It becomes the committed state when that batch commits. */
interface PendingState<State> {
  readonly lastOffset: Offset;
  readonly state: State;
}

/**
 * Hosts one replicated state machine: decide -> append -> replay -> respond. The leader decides a request against the
 * latest state, including uncommitted records. It appends and replays the resulting records immediately, and delays the
 * response until they are committed. A decision without records also waits for the uncommitted records that it read, so
 * a response never exposes state that could still be lost. When the leader resigns, the latest state rolls back to the
 * committed one, which is free because states are immutable. A follower replays committed records, so it can take over
 * without loading anything.
 */
export class ReplicatedState<State, R, Written = Uint8Array, Read = Buffer> {
  readonly #parked: ParkedResponses;
  readonly #calls = new RecentCalls<State>();
  #committed: State;
  #latest: State;
  #pending: PendingState<State>[] = [];
  #epoch: number | undefined;

  constructor(private readonly options: ReplicatedStateOptions<State, R, Written, Read>) {
    this.#parked = new ParkedResponses(options.timers);
    this.#committed = options.machine.initial;
    this.#latest = options.machine.initial;
  }

  /** The state including all locally appended records, committed or not. Equals `committed` on a follower. */
  get latest(): State {
    return this.#latest;
  }

  /** The state as of the last committed batch. */
  get committed(): State {
    return this.#committed;
  }

  /** The leader epoch while this node is the active leader; otherwise undefined. */
  get epoch(): number | undefined {
    return this.#epoch;
  }

  /** Number of responses that are waiting for a commit. */
  get parked(): number {
    return this.#parked.size;
  }

  /** The states before and after a call, if it has been executed and a retry would get its response. */
  executed(callId: string | undefined): ExecutedCall<State> | undefined {
    const known = this.#calls.find(callId);
    return known === 'over' ? undefined : known;
  }

  /**
   * Decides a request immediately and resolves when its outcome is committed. Errors: the codes in `failures`,
   * THROTTLING_QUOTA_EXCEEDED (too many requests are waiting; nothing was appended), REQUEST_TIMED_OUT (it may still
   * take effect), and any error from `changeError` or the log's append. After any error, the request may be retried with the same
   * `callId` and takes effect only once.
   */
  submit<Response>(decide: Decide<State, R, Response>, options: SubmitOptions): Promise<Result<Response>> {
    const epoch = this.#epoch;
    if (epoch === undefined)
      return Promise.resolve(failure(this.options.failures.notLeading, 'this node is not the leader'));
    if (Math.max(this.#parked.size, this.#pending.length) >= this.options.maxParked) {
      return Promise.resolve(
        failure('THROTTLING_QUOTA_EXCEEDED', 'too many changes are waiting to be committed; retry later'),
      );
    }
    const known = this.#calls.find(options.callId);
    if (known === 'over')
      return Promise.resolve(failure('REQUEST_TIMED_OUT', 'the request is obsolete: its caller has sent a newer one'));
    const startMs = this.options.tracer.nowMs();
    const decision = this.#decided(decide, known);
    const hasRecords = decision.records.length > 0;
    const trace = options.trace ?? (hasRecords ? options.startTrace?.(startMs) : undefined);
    const traced = trace === undefined ? options : { ...options, trace };
    this.#startSpan('compute records', traced, decision, startMs)?.end();
    if (hasRecords) return this.#append(epoch, decision, traced);
    const builtOn = this.#pending.at(-1);
    if (builtOn === undefined) return Promise.resolve({ ok: true, value: decision.respond(undefined) });
    return this.#parked.park(
      { offset: builtOn.lastOffset, appended: false, timeoutMs: options.timeoutMs, onEnd() {} },
      () => decision.respond(undefined),
    );
  }

  /**
   * Replaces the state with one loaded from a snapshot, at startup or when the log skips to it. Must not be called on
   * the leader.
   */
  onSnapshot(state: State): void {
    invariant(this.#epoch === undefined && this.#pending.length === 0, 'a leader must not load a snapshot');
    this.#committed = state;
    this.#latest = state;
  }

  /** Handles a committed batch, whichever leader wrote it. */
  onCommitted(batch: CommittedValues<Read>): void {
    const next = this.#pending[0];
    if (next === undefined) {
      const { machine } = this.options;
      const records = machine.decode(batch.records);
      const { baseOffset, lastOffset, epoch, callId } = batch;
      const before = this.#committed;
      this.#committed = machine.replay(before, { records, baseOffset, epoch });
      this.#latest = this.#committed;
      this.#remember(callId, records, { before, after: this.#committed, appended: { baseOffset, lastOffset } });
    } else {
      invariant(next.lastOffset === batch.lastOffset, 'a leader must see its own batches committed in order', {
        expected: next.lastOffset,
        committed: batch.lastOffset,
      });
      this.#committed = next.state;
      this.#pending.shift();
    }
    this.#parked.releaseUpTo(batch.lastOffset);
  }

  /** Makes this node the leader of `epoch`. All batches of earlier epochs must have been delivered. */
  onLeader(epoch: number): void {
    invariant(this.#pending.length === 0, 'a new leader must start from the committed state', { epoch });
    this.#epoch = epoch;
  }

  /**
   * Continues as leader in a higher epoch, with no other leader in between. The log is unchanged, so uncommitted
   * batches will still commit and their responses keep waiting.
   */
  onNextEpoch(epoch: number): void {
    invariant(
      this.#epoch !== undefined && this.#epoch < epoch,
      'only a leader may continue in a new epoch, and the epoch must be higher',
      {
        epoch,
        before: this.#epoch,
      },
    );
    this.#epoch = epoch;
  }

  /**
   * Handles the loss of leadership: rolls back uncommitted records. They are replayed again only if the next leader
   * commits them.
   */
  onResigned(): void {
    this.#epoch = undefined;
    const [uncommitted] = this.#pending;
    if (uncommitted !== undefined) this.#calls.forgetFrom(uncommitted.lastOffset);
    this.#pending = [];
    this.#latest = this.#committed;
    this.#parked.abandonAll(this.options.failures);
  }

  #decided<Response>(decide: Decide<State, R, Response>, call: ExecutedCall<State> | undefined): Decision<R, Response> {
    if (call === undefined) return decide(this.#latest);
    const { respond } = decide(call.before, call.after);
    return { records: [], respond: () => respond(call.appended) };
  }

  #append<Response>(epoch: number, decision: Decision<R, Response>, options: SubmitOptions): Promise<Result<Response>> {
    const { machine, log } = this.options;
    const { records } = decision;
    const error = this.options.changeError(this.#latest, records);
    if (error !== undefined) return Promise.resolve({ ok: false, error });
    const span = this.#startSpan('append records', options, decision);
    const values = records.map((record) => machine.encode(record));
    const trace = span?.context ?? options.trace;
    const { callId } = options;
    const origin = { ...(trace === undefined ? {} : { trace }), ...(callId === undefined ? {} : { callId }) };
    const appended = log.append(epoch, values, origin);
    span?.end(appended.ok ? undefined : appended.error.code);
    if (!appended.ok) return Promise.resolve(appended);
    const { baseOffset, lastOffset } = appended.value;
    const before = this.#latest;
    this.#latest = machine.replay(before, { records, baseOffset, epoch });
    this.#remember(callId, records, { before, after: this.#latest, appended: appended.value });
    this.#pending.push({ lastOffset, state: this.#latest });
    const commit = this.#startSpan('wait for commit', options, decision);
    return this.#parked.park(
      { offset: lastOffset, appended: true, timeoutMs: options.timeoutMs, onEnd: (error) => commit?.end(error) },
      () => decision.respond(appended.value),
    );
  }

  #remember(callId: string | undefined, records: readonly R[], call: ExecutedCall<State>): void {
    if (callId === undefined) return;
    const { machine } = this.options;
    this.#calls.note(callId, call, machine.memoryOf(records));
  }

  /** Starts the span of one step of a request; undefined if the request belongs to no trace. */
  #startSpan(
    name: 'compute records' | 'append records' | 'wait for commit',
    { operation, trace }: SubmitOptions,
    { records }: Decision<R, unknown>,
    startMs?: number,
  ): Span | undefined {
    if (trace === undefined) return undefined;
    const { tracer } = this.options;
    const attributes = { 'milena.operation': operation, 'milena.records': records.length };
    return tracer.startSpan(name, { parent: trace, startMs: startMs ?? tracer.nowMs(), attributes });
  }
}
