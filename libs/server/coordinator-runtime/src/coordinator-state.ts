import type { KeyedBytes, LogEntry } from '@milena/coordinator';
import { invariant } from '@milena/model';
import { noTracer, type Timers } from '@milena/platform';
import { ReplicatedState } from '@milena/replicated-state';
import type { CoordinatorLog } from './coordinator-log';

/** Maximum number of uncommitted writes per partition. */
const WRITES_MAX = 10_000;

/** The options of `createCoordinatorState`. */
export interface CoordinatorStateOptions<Image, Entry> {
  readonly name: string;
  readonly empty: Image;
  /** The state committed before this broker's leader epoch. */
  readonly image: Image;
  readonly replay: (image: Image, records: readonly Entry[]) => Image;
  readonly encode: (record: Entry) => LogEntry;
  readonly decode: (entry: LogEntry) => Entry;
  readonly log: CoordinatorLog;
  readonly timers: Timers;
}

/** Creates the replicated state on which an active coordinator makes its decisions. */
export function createCoordinatorState<Image, Entry>(
  options: CoordinatorStateOptions<Image, Entry>,
): ReplicatedState<Image, Entry, LogEntry, LogEntry> {
  const { name, empty, image, replay, encode, decode, log, timers } = options;
  const state = new ReplicatedState({
    name,
    // Not `image`: it would be retained for the lifetime of the coordinator.
    machine: {
      initial: empty,
      replay: (before: Image, { records }) => replay(before, records),
      encode,
      decode: (entries: readonly LogEntry[]) => entries.map(decode),
    },
    log,
    // Clients rediscover the coordinator and retry. Every coordinator request is safe to retry.
    failures: { notLeading: 'NOT_COORDINATOR', outcomeUnknown: 'NOT_COORDINATOR' },
    timers,
    tracer: noTracer,
    maxParked: WRITES_MAX,
  });
  state.onSnapshot(image);
  return state;
}

/** Wraps a record decoder for a log that contains no transaction markers. */
export function recordsOnly<Entry>(decode: (record: KeyedBytes) => Entry): (entry: LogEntry) => Entry {
  return (entry) => {
    invariant('key' in entry, 'this coordinator log contains no transaction markers');
    return decode(entry);
  };
}
