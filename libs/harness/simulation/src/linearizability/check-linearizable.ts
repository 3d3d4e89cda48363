/** One client operation in a history: its input, output and times. */
export interface Operation<Input, Output> {
  readonly input: Input;
  /** Undefined if the outcome is unknown: the operation may take effect at any time after its invocation, or never. */
  readonly output: Output | undefined;
  readonly invokedAt: number;
  /** When the response arrived. Ignored if there is no output. */
  readonly returnedAt: number;
}

/** The sequential specification of one object. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns the state after an operation; undefined if `output` is impossible in `state`. An undefined output matches
   * any.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Returns a string that is equal for equal states. */
  key(state: State): string;
}

/** The result of a linearizability check. `unknown`: the search reached its step limit. */
export type Verdict = 'linearizable' | 'not linearizable' | 'unknown';

/** Step limit of the search. Proving that a history is not linearizable takes the most steps. */
const STEPS_MAX = 3_000_000;

interface Entry {
  readonly operation: number;
  readonly isReturn: boolean;
  previous: Entry | undefined;
  next: Entry | undefined;
  /** The return that belongs to an invocation; undefined for an unknown outcome. */
  match: Entry | undefined;
}

/**
 * Checks whether some order of the operations fits both their times and the model, using Wing and Gong's search with
 * Lowe's memoization (as in Porcupine). Checks one object, so split histories by key. An operation with an unknown
 * outcome never returns and may be left out. Use at most five concurrent clients and unique values, or the search
 * explodes.
 */
export function checkLinearizable<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  stepsMax = STEPS_MAX,
): Verdict {
  const head = entriesOf(operations);
  const done = new Int32Array(Math.ceil(operations.length / 32));
  const tried = new Set<string>();
  const taken: { readonly entry: Entry; readonly state: State }[] = [];
  let state = model.initial;
  let open = operations.filter(({ output }) => output !== undefined).length;
  let entry = head.next;
  for (let steps = 0; open > 0; steps += 1) {
    if (steps >= stepsMax) return 'unknown';
    // Only unknown outcomes follow the last return, so the search meets a return before the end of the list.
    if (entry === undefined) return 'not linearizable';
    if (entry.isReturn) {
      const last = taken.pop();
      if (last === undefined) return 'not linearizable';
      flip(done, last.entry.operation);
      if (last.entry.match !== undefined) open += 1;
      state = last.state;
      putBack(last.entry);
      entry = last.entry.next;
      continue;
    }
    const { input, output } = operations[entry.operation] as Operation<Input, Output>;
    const after = model.step(state, input, output);
    if (after !== undefined) {
      flip(done, entry.operation);
      const memory = `${done.join()}|${model.key(after)}`;
      if (!tried.has(memory)) {
        tried.add(memory);
        taken.push({ entry, state });
        state = after;
        if (entry.match !== undefined) open -= 1;
        takeOut(entry);
        entry = head.next;
        continue;
      }
      flip(done, entry.operation);
    }
    entry = entry.next;
  }
  return 'linearizable';
}

function flip(bits: Int32Array, index: number): void {
  bits[index >> 5] = (bits[index >> 5] ?? 0) ^ (1 << (index & 31));
}

/** Builds a linked list of invocations and returns, sorted by time, and returns its head. Invocations win ties. */
function entriesOf(operations: readonly Operation<unknown, unknown>[]): Entry {
  const events: { readonly at: number; readonly entry: Entry }[] = [];
  operations.forEach(({ output, invokedAt, returnedAt }, operation) => {
    const made = (isReturn: boolean): Entry => ({
      operation,
      isReturn,
      previous: undefined,
      next: undefined,
      match: undefined,
    });
    const call = made(false);
    events.push({ at: invokedAt, entry: call });
    if (output === undefined) return;
    call.match = made(true);
    events.push({ at: returnedAt, entry: call.match });
  });
  events.sort((left, right) => left.at - right.at || Number(left.entry.isReturn) - Number(right.entry.isReturn));
  const head: Entry = { operation: -1, isReturn: false, previous: undefined, next: undefined, match: undefined };
  let last = head;
  for (const { entry } of events) {
    last.next = entry;
    entry.previous = last;
    last = entry;
  }
  return head;
}

function takeOut(call: Entry): void {
  for (const entry of [call, call.match]) {
    if (entry === undefined) continue;
    if (entry.previous !== undefined) entry.previous.next = entry.next;
    if (entry.next !== undefined) entry.next.previous = entry.previous;
  }
}

function putBack(call: Entry): void {
  for (const entry of [call.match, call]) {
    if (entry === undefined) continue;
    if (entry.previous !== undefined) entry.previous.next = entry;
    if (entry.next !== undefined) entry.next.previous = entry;
  }
}
