// Everything that the clients and the runner have seen, in the order of arrival. The checks and the report read only this.

/**
 * An entry has a `type`, the `client` or node that it comes from, and the time `at` in epoch milliseconds. A
 * position is `topic`, `partition` and `offset`. A record is named by `producer` and `sequence`, and was first
 * sent at `sentAt`. | type | meaning | further fields | | ---------------- |
 * ----------------------------------------------- | --------------------------------------- | | ack | a record was
 * acknowledged | position, record, bytes, key, isTombstone | | read | a consumer received a record | group,
 * position, record | | reread | old records were read again, and were the same | position | | commit | an offset
 * commit succeeded | group, position | | offset-fetch | the observer fetched a committed offset | group, position,
 * brokerId, sentAt | | accept | a share group's acknowledgement succeeded | group, position | | lock-write | the
 * holder of the lock wrote | version, sentAt | | call | a call to the gateway succeeded | sentAt | | schema | a
 * round of schema registrations succeeded | sentAt | | mirror | a mirror partition has caught up | topic,
 * partition, sentAt | | log-start | the log start offset after the final audit | position | | flushed, audited | a
 * client has finished | | | error, warning | a client or a node reported a problem | message | | change | a
 * leader, an ISR or an assignment has changed | message | | assignment | a partition is new or has other replicas
 * | name, replicas with id and machine | | failover | a killed broker was replaced after `ms` | brokerId,
 * hasAcks1, fencedMs, ms | | orphans | brokers outlived their supervisor by `ms` | ms, wasKilled | | sample | the
 * resources that a node uses | role, processCount, memoryBytes, descriptors, diskBytes | | violation | something
 * happened that must never happen | message |
 */
export type Entry = any;

/** The types of entry that must not occur in a quiet period. */
export const DISTURBANCES = ['error', 'warning', 'change'];

/** `topic-partition` of an entry. */
export const partitionOf = ({ topic, partition }) => `${topic}-${partition}`;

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
const memberFlowOf = ({ type, client }) => (type === 'commit' || type === 'accept' ? `${client} consumes` : undefined);

export class History {
  #byType: Map<string, Entry[]> = new Map();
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
  report(type: string, client: string, message: string) {
    this.add({ type, client, at: Date.now(), message });
  }

  of(type: string): Entry[] {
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
