import { failure, offset, type Result } from '@milena/model';
import { noTracer, type CallOrigin, type TraceContext, type Tracer } from '@milena/platform';
import { createRecordingTracer, createVirtualTime } from '@milena/platform/testing';
import type { AppendedRange, CallMemory, CommittedValues, Decision, ReplayedBatch } from './index';
import { ReplicatedState } from './replicated-state';

type Sums = readonly number[];

/** An in-memory log that commits only on the test's command. */
class ManualLog {
  readonly batches: (CommittedValues & { records: Buffer[] })[] = [];
  readonly traces: (TraceContext | undefined)[] = [];
  rejection: Result<never> | undefined;

  append(epoch: number, values: readonly Uint8Array[], { trace, callId }: CallOrigin = {}): Result<AppendedRange> {
    if (this.rejection) return this.rejection;
    const baseOffset = offset((this.batches.at(-1)?.lastOffset ?? -1) + 1);
    const lastOffset = offset(baseOffset + values.length - 1);
    const records = values.map((value) => Buffer.from(value));
    this.batches.push({ baseOffset, lastOffset, epoch, records, ...(callId === undefined ? {} : { callId }) });
    this.traces.push(trace);
    return { ok: true, value: { baseOffset, lastOffset } };
  }
}

/** A state machine whose state is a list of numbers; record `n` appends n. */
const machine = {
  initial: [] as Sums,
  replay: (state: Sums, { records }: ReplayedBatch<number>): Sums => [...state, ...records],
  encode: (record: number) => Buffer.from([record]),
  decode: (values: readonly Buffer[]) => values.map((value) => value[0]!),
};

const options = { operation: 'add', timeoutMs: 1000, startTrace: undefined };

interface SetUp {
  readonly maxParked?: number;
  readonly tracer?: Tracer;
  readonly memoryOf?: (records: readonly number[]) => CallMemory;
}

function setUp({ maxParked = 100, tracer = noTracer, memoryOf }: SetUp = {}) {
  const log = new ManualLog();
  const time = createVirtualTime();
  const state = new ReplicatedState({
    machine: { ...machine, memoryOf: memoryOf ?? ((records) => ({ kind: '', cost: records.length })) },
    changeError: () => undefined,
    log,
    failures: { notLeading: 'NOT_CONTROLLER', outcomeUnknown: 'REQUEST_TIMED_OUT' },
    timers: time.timers,
    tracer,
    maxParked,
  });
  const outcomes: unknown[] = [];
  const record = (name: string, promise: Promise<Result<unknown>>) =>
    void promise.then((result) => outcomes.push([name, result.ok ? result.value : result.error.code]));
  const add = (name: string, ...records: number[]) =>
    record(
      name,
      state.submit((sums) => decision(records, { seen: sums.length }), options),
    );
  return { log, time, state, outcomes, add, record };
}

function decision<T>(records: readonly number[], response: T): Decision<number, T> {
  return { records, respond: () => response };
}

describe('a leader', () => {
  it('responds only once the records are committed, and decides the next request against the uncommitted state', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(5);
    add('a', 1, 2);
    add('b', 3);
    await time.settle();
    expect(outcomes).toEqual([]);
    expect([state.latest, state.committed]).toEqual([[1, 2, 3], []]);
    state.onCommitted(log.batches[0]!);
    await time.settle();
    expect(outcomes).toEqual([['a', { seen: 0 }]]);
    expect(state.committed).toEqual([1, 2]);
    state.onCommitted(log.batches[1]!);
    await time.settle();
    expect(outcomes[1]).toEqual(['b', { seen: 2 }]);
  });

  it('passes the appended offsets to the response', async () => {
    const { log, time, state, outcomes, record } = setUp();
    state.onLeader(5);
    record(
      'a',
      state.submit(() => ({ records: [7, 8], respond: (appended) => appended }), options),
    );
    state.onCommitted(log.batches[0]!);
    await time.settle();
    expect(outcomes).toEqual([['a', { baseOffset: 0, lastOffset: 1 }]]);
  });

  it('responds immediately to a decision without records when nothing is uncommitted', async () => {
    const { time, state, outcomes, add } = setUp();
    state.onLeader(1);
    add('read');
    await time.settle();
    expect(outcomes).toEqual([['read', { seen: 0 }]]);
  });

  it('delays a decision without records that read uncommitted state', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(1);
    add('write', 1);
    add('read');
    await time.settle();
    expect(outcomes).toEqual([]);
    state.onCommitted(log.batches[0]!);
    await time.settle();
    expect(outcomes).toEqual([
      ['write', { seen: 0 }],
      ['read', { seen: 1 }],
    ]);
  });

  it('times out the response but keeps the record', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(1);
    add('slow', 1);
    await time.advance(999);
    expect(outcomes).toEqual([]);
    await time.advance(1);
    expect(outcomes).toEqual([['slow', 'REQUEST_TIMED_OUT']]);
    expect(state.parked).toBe(0);
    state.onCommitted(log.batches[0]!);
    expect(state.committed).toEqual([1]);
  });

  it('rejects a request without appending when too many are waiting', async () => {
    const { log, time, state, outcomes, add } = setUp({ maxParked: 2 });
    state.onLeader(1);
    add('a', 1);
    add('b', 2);
    add('c', 3);
    await time.settle();
    expect(outcomes).toEqual([['c', 'THROTTLING_QUOTA_EXCEEDED']]);
    expect(log.batches).toHaveLength(2);
  });

  it('counts uncommitted batches too, so that timed-out callers cannot pile up records', async () => {
    const { time, state, outcomes, add } = setUp({ maxParked: 1 });
    state.onLeader(1);
    add('a', 1);
    await time.advance(2000);
    add('b', 2);
    await time.settle();
    expect(outcomes).toEqual([
      ['a', 'REQUEST_TIMED_OUT'],
      ['b', 'THROTTLING_QUOTA_EXCEEDED'],
    ]);
  });

  it('returns the error of a failed append and changes nothing', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(1);
    log.rejection = failure('MESSAGE_TOO_LARGE', 'batch too large');
    add('big', 1);
    await time.settle();
    expect(outcomes).toEqual([['big', 'MESSAGE_TOO_LARGE']]);
    expect(state.latest).toEqual([]);
  });
});

describe('a leader that continues in a higher epoch', () => {
  it('keeps its waiting responses and appends in the new epoch', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(1);
    add('before', 1);
    state.onNextEpoch(3);
    add('after', 2);
    await time.settle();
    expect([state.latest, outcomes]).toEqual([[1, 2], []]);
    expect(log.batches.map(({ epoch }) => epoch)).toEqual([1, 3]);
    for (const batch of log.batches) state.onCommitted(batch);
    await time.settle();
    expect(outcomes).toEqual([
      ['before', { seen: 0 }],
      ['after', { seen: 1 }],
    ]);
  });

  it('must be the leader, and the epoch must be higher', () => {
    const { state } = setUp();
    expect(() => state.onNextEpoch(1)).toThrow('only a leader');
    state.onLeader(2);
    expect(() => state.onNextEpoch(2)).toThrow('only a leader');
  });
});

describe('losing leadership', () => {
  it('rolls back the state, fails writers with an unknown outcome and redirects readers', async () => {
    const { log, time, state, outcomes, add } = setUp();
    state.onLeader(1);
    add('a', 1);
    state.onCommitted(log.batches[0]!);
    add('b', 2);
    add('read');
    state.onResigned();
    await time.settle();
    expect(outcomes).toEqual([
      ['a', { seen: 0 }],
      ['b', 'REQUEST_TIMED_OUT'],
      ['read', 'NOT_CONTROLLER'],
    ]);
    expect(state.latest).toEqual([1]);
  });

  it('replays those of its records that the next leader commits', () => {
    const { log, state, add } = setUp();
    state.onLeader(1);
    add('a', 1);
    state.onResigned();
    state.onCommitted(log.batches[0]!);
    expect(state.latest).toEqual([1]);
  });

  it('rejects requests until it is the leader again', async () => {
    const { log, time, state, outcomes, add } = setUp();
    add('never led', 1);
    state.onLeader(1);
    state.onResigned();
    add('resigned', 1);
    state.onLeader(3);
    add('leads again', 1);
    state.onCommitted(log.batches[0]!);
    await time.settle();
    expect(outcomes).toEqual([
      ['never led', 'NOT_CONTROLLER'],
      ['resigned', 'NOT_CONTROLLER'],
      ['leads again', { seen: 0 }],
    ]);
    expect(log.batches[0]!.epoch).toBe(3);
  });
});

describe('a follower', () => {
  it('has replayed all committed records by the time it becomes leader', () => {
    const { log, state, add } = setUp();
    const other = new ManualLog();
    other.append(1, [Buffer.from([4]), Buffer.from([5])]);
    state.onCommitted(other.batches[0]!);
    state.onLeader(2);
    expect(state.latest).toEqual([4, 5]);
    add('next', 6);
    expect(log.batches).toHaveLength(1);
  });
});

describe('a call that is retried because its response was lost', () => {
  const call = { ...options, callId: 'call-1' };
  /** Appends the current length of the list, so that executing it twice is visible. */
  const count = (state: Sums, after?: Sums): Decision<number, unknown> => ({
    records: [state.length],
    respond: (appended) => ({ seen: state.length, appended: appended?.baseOffset, after }),
  });

  it('takes effect once and gets the original response', async () => {
    const { log, time, state, outcomes, add, record } = setUp();
    state.onLeader(1);
    add('before', 7);
    record('first', state.submit(count, call));
    add('between', 8);
    record('again', state.submit(count, call));
    await time.settle();
    expect(outcomes).toEqual([]);
    for (const batch of log.batches) state.onCommitted(batch);
    record('late', state.submit(count, call));
    await time.settle();
    expect(state.latest).toEqual([7, 1, 8]);
    expect(outcomes).toEqual([
      ['before', { seen: 0 }],
      ['first', { seen: 1, appended: 1, after: undefined }],
      ['between', { seen: 2 }],
      ['again', { seen: 1, appended: 1, after: [7, 1] }],
      ['late', { seen: 1, appended: 1, after: [7, 1] }],
    ]);
  });

  it('is recognized by the next leader from the call id in the log', async () => {
    const first = setUp();
    first.state.onLeader(1);
    first.record('first', first.state.submit(count, call));
    const next = setUp();
    for (const batch of first.log.batches) next.state.onCommitted(batch);
    next.state.onLeader(2);
    next.record('again', next.state.submit(count, call));
    await next.time.settle();
    expect(next.log.batches).toEqual([]);
    expect(next.outcomes).toEqual([['again', { seen: 0, appended: 0, after: [0] }]]);
  });

  it('is executed again if its records were lost in a leader change', async () => {
    const { log, state, record } = setUp();
    state.onLeader(1);
    record('first', state.submit(count, call));
    state.onResigned();
    state.onLeader(3);
    record('again', state.submit(count, call));
    expect(log.batches).toHaveLength(2);
    expect(state.latest).toEqual([0]);
  });

  it('is cached for a bounded number of calls', () => {
    const { log, state, record } = setUp({ maxParked: 2_000 });
    state.onLeader(1);
    for (let id = 0; id <= 1_000; id++) record('call', state.submit(count, { ...options, callId: `call-${id}` }));
    record('newest', state.submit(count, { ...options, callId: 'call-1000' }));
    expect(log.batches).toHaveLength(1_001);
    record('oldest', state.submit(count, { ...options, callId: 'call-0' }));
    expect(log.batches).toHaveLength(1_002);
  });

  it('stays cached regardless of the number and cost of calls of another kind', () => {
    const memoryOf = ([first = 0]: readonly number[]) => ({ kind: first === 0 ? 'rare' : 'usual', cost: 30_000 });
    const { log, state, record } = setUp({ maxParked: 2_000, memoryOf });
    state.onLeader(1);
    for (let id = 0; id <= 4; id++) record('call', state.submit(count, { ...options, callId: `call-${id}` }));
    for (const known of [0, 4, 3, 2]) record('known', state.submit(count, { ...options, callId: `call-${known}` }));
    expect(log.batches).toHaveLength(5);
    record('forgotten', state.submit(count, { ...options, callId: 'call-1' }));
    expect(log.batches).toHaveLength(6);
  });

  it('is not executed after a later call of its series, which is the only one cached', async () => {
    const { log, state, record, outcomes, time } = setUp();
    state.onLeader(1);
    const nth = (number: number) => ({ ...options, callId: `series.${number}` });
    record('first', state.submit(count, nth(1)));
    record('second', state.submit(count, nth(2)));
    for (const batch of log.batches) state.onCommitted(batch);
    await time.settle();
    outcomes.length = 0;
    record('second again', state.submit(count, nth(2)));
    record('first, late', state.submit(count, nth(1)));
    await time.settle();
    expect(log.batches).toHaveLength(2);
    expect(outcomes).toEqual([
      ['second again', { seen: 1, appended: 1, after: [0, 1] }],
      ['first, late', 'REQUEST_TIMED_OUT'],
    ]);
  });

  it('stays obsolete even if the later call of its series was lost in a leader change', async () => {
    const { log, state, record, outcomes, time } = setUp();
    state.onLeader(1);
    const nth = (number: number) => ({ ...options, callId: `series.${number}` });
    record('first', state.submit(count, nth(1)));
    for (const batch of log.batches) state.onCommitted(batch);
    record('second', state.submit(count, nth(2)));
    state.onResigned();
    state.onLeader(3);
    await time.settle();
    outcomes.length = 0;
    record('first, late', state.submit(count, nth(1)));
    record('second again', state.submit(count, nth(2)));
    await time.settle();
    expect(log.batches).toHaveLength(3);
    expect(outcomes).toEqual([['first, late', 'REQUEST_TIMED_OUT']]);
  });
});

describe('tracing', () => {
  it('creates spans for decide, append and commit, and passes the trace context to the log', async () => {
    const tracer = createRecordingTracer();
    const { log, time, state, record } = setUp({ tracer });
    state.onLeader(1);
    record(
      'a',
      state.submit(() => decision([1], 'done'), { ...options, trace: { traceparent: 'caller' } }),
    );
    state.onCommitted(log.batches[0]!);
    await time.settle();
    expect(tracer.spans.map(({ name, error }) => `${name} ${error ?? 'ok'}`)).toEqual([
      'compute records ok',
      'append records ok',
      'wait for commit ok',
    ]);
    expect(log.traces).toEqual([tracer.spans[1]!.context]);
  });

  it('creates no span and passes no trace context for a request without a trace', () => {
    const tracer = createRecordingTracer();
    const { log, state, add } = setUp({ tracer });
    state.onLeader(1);
    add('a', 1);
    expect([tracer.spans, log.traces]).toEqual([[], [undefined]]);
  });

  it('calls startTrace only for a decision with records, and puts all steps into that trace', () => {
    const tracer = createRecordingTracer();
    const { state } = setUp({ tracer });
    state.onLeader(1);
    const lazy = { ...options, startTrace: () => tracer.startSpan('event').context };
    void state.submit(() => decision([], 'done'), lazy);
    expect(tracer.spans).toEqual([]);
    void state.submit(() => decision([1], 'done'), lazy);
    expect(tracer.outline(tracer.spans[0]!)).toEqual([
      'event',
      '  compute records',
      '  append records',
      '  wait for commit',
    ]);
  });
});
