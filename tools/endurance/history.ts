// Everything that the clients and the runner have seen, in the order of arrival. The checks and the report read only this.
import type { Drawn } from './schedule.ts';

interface Partition {
  topic: string;
  partition: number;
}

interface Position extends Partition {
  offset: number;
}

/** A record is named by `producer` and `sequence`, and was first sent at `sentAt`. */
interface RecordAt extends Position {
  producer: string;
  sequence: number;
  sentAt: number;
}

/** What the runner has observed of a fault. checks/check-effects.ts says what each observation must show. */
export type Effect =
  /** Of the `found` processes that the fault was meant for, `running` have not ended, or not stopped. */
  | { of: 'exit' | 'pause'; expected: number; found: number; running: number }
  /** The packets that one direction of a cut has discarded, or how often a slow link has held one back. */
  | { of: 'cut' | 'delay'; packets: number }
  /** How a write to the volume has ended: with an error code, `done`, or not at all (`pending`). */
  | { of: 'failed-disk' | 'frozen-disk' | 'full-disk'; write: string }
  /** The size of the segment files. */
  | { of: 'empty-disk'; bytesBefore: number; bytesAfter: number }
  | { of: 'bit-flip'; changedBits: number }
  /** How far the clock of the service is ahead, and how many of its processes lack the library that moves it. */
  | { of: 'clock'; wantedSeconds: number; seconds: number; processesWithout: number }
  /** How a request to the object store has ended: with an S3 error code, `disconnected`, or not at all (`pending`). */
  | { of: 'store'; how: Drawn<'store-fault'>['how'] | 'killed'; response: string; ms: number };

/** The further fields of each type of entry. */
interface FieldsByType {
  /** A record was acknowledged. */
  ack: RecordAt & { bytes: number; key?: string; isTombstone?: boolean };
  /** A consumer received a record. */
  read: RecordAt & { group: string };
  /** Old records were read again, and were the same. */
  reread: Position;
  /** An offset commit succeeded. */
  commit: Position & { group: string };
  /** The observer fetched a committed offset. */
  'offset-fetch': Position & { group: string; brokerId: number; sentAt: number };
  /** A share group's acknowledgement succeeded. */
  accept: Position & { group: string };
  /** The holder of the lock wrote. */
  'lock-write': { version: number };
  /** A call to the gateway succeeded. */
  call: { sentAt: number };
  /** A round of schema registrations succeeded. */
  schema: { sentAt: number };
  /** A mirror partition has caught up. */
  mirror: Partition & { sentAt: number };
  /** The log start offset after the final audit. */
  'log-start': Position;
  /** A producer has finished. */
  flushed: unknown;
  /** The audit has finished. */
  audited: unknown;
  /** A client reported a problem. */
  error: { message: string };
  /** A node reported a problem. */
  warning: { message: string };
  /** A leader, an ISR or an assignment has changed. */
  change: { message: string };
  /** A partition is new or has other replicas. */
  assignment: { name: string; replicas: { id: number; machine: string }[] };
  /** A killed broker was replaced after `ms`. */
  failover: { brokerId: number; hasAcks1: boolean; fencedMs: number; ms: number };
  /** Brokers outlived their supervisor by `ms`. */
  orphans: { ms: number; wasKilled: boolean };
  /** The runner has looked whether a fault has taken effect on a node or on the object store. */
  effect: Effect;
  /** The resources that a node uses. */
  sample: { role: string; processCount: number; memoryBytes: number; descriptors: number; diskBytes: number };
  /** Something happened that must never happen. */
  violation: { message: string };
}

export type EntryType = keyof FieldsByType;

/**
 * An entry has a `type`, the `client` or node that it comes from, and the time `at` in epoch milliseconds. `sentAt` is
 * when the work began.
 */
export type Entry<Type extends EntryType = EntryType> = {
  [Each in Type]: { type: Each; client: string; at: number; sentAt?: number } & FieldsByType[Each];
}[Type];

/** The types of entry that must not occur in a quiet period. */
export const DISTURBANCES = ['error', 'warning', 'change'] as const;

/** `topic-partition` of an entry. */
export const partitionOf = ({ topic, partition }: Partition) => `${topic}-${partition}`;

/**
 * The name of the flow in which an entry is progress, or undefined. Each partition is a flow of its own, so that a client
 * that is stuck on one partition is noticed.
 */
export function flowOf(entry: Entry) {
  if (entry.type === 'ack') return `${entry.client} writes ${partitionOf(entry)}`;
  if (entry.type === 'read' && entry.group !== 'audit') return `${entry.group} reads ${partitionOf(entry)}`;
  if (entry.type === 'reread') return `${entry.client} rereads ${partitionOf(entry)}`;
  if (entry.type === 'commit') return `${entry.group} commits ${partitionOf(entry)}`;
  if (entry.type === 'accept') return `${entry.group} accepts ${partitionOf(entry)}`;
  if (entry.type === 'mirror') return `${entry.client} mirrors ${partitionOf(entry)}`;
  if (entry.type === 'lock-write') return `${entry.client} takes the lock`;
  if (entry.type === 'call') return `${entry.client} calls the gateway`;
  if (entry.type === 'schema') return `${entry.client} registers schemas`;
  return undefined;
}

/** A group makes progress without a member that is stuck, so each member has a flow too. */
const memberFlowOf = ({ type, client }: Entry) =>
  type === 'commit' || type === 'accept' ? `${client} consumes` : undefined;

export class History {
  #byType: Map<EntryType, Entry[]> = new Map();
  #caughtUpTo: Map<string, number> = new Map();
  #onEntry;

  constructor(onEntry: (entry: Entry) => void) {
    this.#onEntry = onEntry;
  }

  add(entry: Entry) {
    this.of(entry.type).push(entry);
    for (const flow of [flowOf(entry), memberFlowOf(entry)])
      if (flow !== undefined)
        this.#caughtUpTo.set(flow, Math.max(this.#caughtUpTo.get(flow) ?? 0, entry.sentAt ?? entry.at));
    this.#onEntry(entry);
  }

  /** Adds an entry that consists of a message. */
  report(type: 'error' | 'warning' | 'change' | 'violation', client: string, message: string) {
    this.add({ type, client, at: Date.now(), message });
  }

  of<Type extends EntryType>(type: Type): Entry<Type>[];
  of(type: EntryType): Entry[] {
    const entries = this.#byType.get(type) ?? [];
    this.#byType.set(type, entries);
    return entries;
  }

  /** Returns the entries from `time` on, as a history for the checks. */
  since(time: number) {
    const recent = new History(() => {});
    for (const [type, entries] of this.#byType)
      recent.#byType.set(
        type,
        entries.filter(({ at }) => at >= time),
      );
    return recent;
  }

  /** The flows that have not yet completed any work that began after `time`. */
  behind(flows: string[], time: number) {
    return flows.filter((flow) => (this.#caughtUpTo.get(flow) ?? 0) <= time);
  }
}
