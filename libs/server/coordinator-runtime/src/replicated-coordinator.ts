import { invariant, type KeyedBytes, type LogEntry } from '@milena/model';
import { noTracer, type Platform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { ReplicatedState } from '@milena/replicated-state';
import type { Coordinator } from './coordination';
import { CoordinatorLog, type CoordinatorLogOptions } from './coordinator-log';
import type { LogPosition } from './log-position';

/** Maximum number of uncommitted writes per partition. */
const WRITES_MAX = 10_000;

/** The dependencies that every kind of coordinator has. */
export interface CoordinatorDependencies {
  readonly platform: Platform;
  /** Appends to a partition if this broker leads it in the given epoch. */
  readonly append: (
    partition: Partition,
    ...appended: Parameters<CoordinatorLogOptions['append']>
  ) => ReturnType<CoordinatorLogOptions['append']>;
}

/** The state machine of a coordinator: its image, and the codec of its records. */
export interface CoordinatorMachine<Image, Entry> {
  readonly empty: Image;
  /** The state committed before this broker's leader epoch. */
  readonly image: Image;
  readonly encode: (record: Entry) => LogEntry;
  readonly decode: (entry: LogEntry) => Entry;
}

/** Base class of the active coordinators. Replicates the coordinator's state through an internal topic partition. */
export abstract class ReplicatedCoordinator<
  Image extends { replay(records: readonly Entry[]): Image },
  Entry,
> implements Coordinator<Image> {
  protected readonly state: ReplicatedState<Image, Entry, LogEntry, LogEntry>;
  readonly #log: CoordinatorLog;

  constructor(
    { platform, append }: CoordinatorDependencies,
    protected readonly partition: Partition,
    { empty, image, encode, decode }: CoordinatorMachine<Image, Entry>,
  ) {
    const { clock, timers } = platform;
    this.#log = new CoordinatorLog({ clock, append: (epoch, batches) => append(partition, epoch, batches) });
    this.state = new ReplicatedState({
      // Not `image`: it would be retained for the lifetime of the coordinator.
      machine: {
        initial: empty,
        replay: (before: Image, { records }) => before.replay(records),
        encode,
        decode: (entries: readonly LogEntry[]) => entries.map(decode),
        // Coordinator writes have no call ids, so the retry cache stays empty.
        memoryOf: (records) => ({ kind: '', cost: records.length }),
      },
      changeError: () => undefined,
      log: this.#log,
      // Clients rediscover the coordinator and retry. Every coordinator request is safe to retry.
      failures: { notLeading: 'NOT_COORDINATOR', outcomeUnknown: 'NOT_COORDINATOR' },
      timers,
      tracer: noTracer,
      maxParked: WRITES_MAX,
    });
    this.state.onSnapshot(image);
  }

  get committed(): Image {
    return this.state.committed;
  }

  get committedUpTo(): LogPosition | undefined {
    return this.#log.committedUpTo;
  }

  start(leaderEpoch: number): void {
    this.state.onLeader(leaderEpoch);
  }

  continueIn(leaderEpoch: number): void {
    this.state.onNextEpoch(leaderEpoch);
  }

  highWatermarkMoved(): void {
    for (const batch of this.#log.takeCommitted(this.partition.highWatermark)) this.state.onCommitted(batch);
  }

  close(): void {
    this.state.onResigned();
  }
}

/** Wraps a record decoder for a log that contains no transaction markers. */
export function recordsOnly<Entry>(decode: (record: KeyedBytes) => Entry): (entry: LogEntry) => Entry {
  return (entry) => {
    invariant('key' in entry, 'this coordinator log contains no transaction markers');
    return decode(entry);
  };
}
