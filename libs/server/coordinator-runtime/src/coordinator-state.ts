import type { KeyedBytes, LogEntry } from '@milena/coordinator';
import { invariant } from '@milena/model';
import { noTracer, type Timers } from '@milena/platform';
import { createReplicatedState, type ReplicatedState } from '@milena/replicated-state';
import type { CoordinatorLog } from './coordinator-log';

/** Writes of one partition that may wait to be committed. */
const WRITES_MAX = 10_000;

/** What the state of a coordinator is made from. */
export interface CoordinatorStateOptions<Image, Entry> {
  readonly name: string;
  readonly empty: Image;
  /** Everything that was committed before this broker's epoch. */
  readonly image: Image;
  readonly replay: (image: Image, records: readonly Entry[]) => Image;
  readonly encode: (record: Entry) => LogEntry;
  readonly decode: (entry: LogEntry) => Entry;
  readonly log: CoordinatorLog;
  readonly timers: Timers;
}

/** What a coordinator at work keeps, and decides upon. */
export function createCoordinatorState<Image, Entry>(
  options: CoordinatorStateOptions<Image, Entry>,
): ReplicatedState<Image, Entry, LogEntry, LogEntry> {
  const { name, empty, image, replay, encode, decode, log, timers } = options;
  const state = createReplicatedState({
    name,
    // Not the image: it would live as long as the coordinator does.
    machine: {
      initial: empty,
      replay: (before: Image, { records }) => replay(before, records),
      encode,
      decode: (entries: readonly LogEntry[]) => entries.map(decode),
    },
    log,
    // Clients look for the next coordinator and ask again; every request to a coordinator may be made twice.
    failures: { notLeading: 'NOT_COORDINATOR', outcomeUnknown: 'NOT_COORDINATOR' },
    timers,
    tracer: noTracer,
    maxParked: WRITES_MAX,
  });
  state.onSnapshot(image);
  return state;
}

/** Reads the entries of a log that has nothing but records. */
export function recordsOnly<Entry>(decode: (record: KeyedBytes) => Entry): (entry: LogEntry) => Entry {
  return (entry) => {
    invariant('key' in entry, 'a coordinator reads what it wrote');
    return decode(entry);
  };
}
