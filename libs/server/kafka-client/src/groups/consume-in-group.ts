import { success, topicPartitionName, type ErrorName, type Result, type TopicPartition } from '@milena/model';
import { pause } from '@milena/platform';
import { CANCELLED, whileListening } from '../cancellation';
import type { KafkaClient } from '../kafka-client';
import { GroupMembership, type GroupOptions, type Position } from './group-membership';

/** Interval of heartbeats and commits. */
const HEARTBEAT_INTERVAL_MS = 1_000;
/** Time limit for the commit that ends a generation. */
const LAST_COMMIT_MS = 5_000;
const LEAVE_MS = 1_000;
/** The errors that a member resolves by joining again. */
const REJOIN: readonly ErrorName[] = [
  'MEMBER_ID_REQUIRED',
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
];

/** The partitions of a member in one generation of its group. */
export interface Assignment {
  /** The partitions, with the group's committed offset if there is one. */
  readonly partitions: readonly (TopicPartition & { readonly committed: number | undefined })[];
  /** Aborts when the partitions are revoked or the member stops. */
  readonly signal: AbortSignal;
  /** Marks the records before `offset` as consumed. The member commits that within a second, or when it stops. */
  readonly advance: (partition: TopicPartition, offset: number) => void;
}

/** Consumes an assignment until its signal aborts. Resolving earlier ends the membership with that result. */
type Consume = (assignment: Assignment) => Promise<Result<void>>;

/**
 * Runs a member of a consumer group, with the classic protocol and the `roundrobin` assignor, and calls `consume` once
 * per generation. When the signal aborts or `consume` ends by itself, the member commits and leaves the group.
 *
 * Delivery is at least once. An offset is committed only in the generation in which it was reached, so a member whose
 * session has expired cannot overwrite the offsets of its successor.
 */
export async function consumeInGroup(
  client: KafkaClient,
  options: GroupOptions & { readonly signal: AbortSignal },
  consume: Consume,
): Promise<Result<void>> {
  const { signal } = options;
  const membership = new GroupMembership(client, options);
  try {
    while (!signal.aborted) {
      const joined = await membership.join(signal);
      if (signal.aborted) break;
      if (!joined.ok && !REJOIN.includes(joined.error.code)) return joined;
      if (!joined.ok) continue;
      const outcome = await new Generation(client, membership).run(joined.value, signal, consume);
      if (outcome !== 'rejoin') return outcome;
    }
    return success(undefined);
  } finally {
    await within(client, LEAVE_MS, (limit) => membership.leave(limit));
  }
}

/** A member's work from one rebalance to the next. */
class Generation {
  readonly #ended = new AbortController();
  /** By partition name: the positions that are not committed yet. */
  readonly #uncommitted = new Map<string, Position>();

  constructor(
    private readonly client: KafkaClient,
    private readonly membership: GroupMembership,
  ) {}

  async run(
    partitions: readonly TopicPartition[],
    stop: AbortSignal,
    consume: Consume,
  ): Promise<Result<void> | 'rejoin'> {
    const end = () => this.#ended.abort();
    const consuming = this.#consume(partitions, consume);
    const heartbeats = this.#sendHeartbeats();
    const first = await whileListening(stop, end, () => Promise.race([consuming, heartbeats])).finally(end);
    await Promise.all([consuming, heartbeats]);
    const isStopped = stop.aborted;
    const committed = await within(this.client, LAST_COMMIT_MS, (limit) => this.#commit(limit));
    if (isStopped || first.ok) return committed;
    return REJOIN.includes(first.error.code) ? 'rejoin' : first;
  }

  async #consume(assigned: readonly TopicPartition[], consume: Consume): Promise<Result<void>> {
    const { signal } = this.#ended;
    const offsets = await this.membership.committed(assigned, signal);
    if (!offsets.ok) return offsets;
    if (signal.aborted) return CANCELLED;
    return consume({
      partitions: assigned.map((each) => ({ ...each, committed: offsets.value.get(topicPartitionName(each)) })),
      signal,
      advance: ({ topic, partition }, offset) =>
        void this.#uncommitted.set(topicPartitionName({ topic, partition }), { topic, partition, offset }),
    });
  }

  /** Commits and sends heartbeats, and returns the first failure. */
  async #sendHeartbeats(): Promise<Result<never>> {
    const { signal } = this.#ended;
    for (;;) {
      await pause(this.client.options.platform.timers, HEARTBEAT_INTERVAL_MS, signal);
      if (signal.aborted) return CANCELLED;
      const committed = await this.#commit(signal);
      const alive = committed.ok ? await this.membership.heartbeat(signal) : committed;
      if (!alive.ok) return alive;
    }
  }

  async #commit(signal: AbortSignal): Promise<Result<void>> {
    const due = [...this.#uncommitted];
    if (due.length === 0) return success(undefined);
    const positions = due.map(([, position]) => position);
    const committed = await this.membership.commit(positions, signal);
    if (!committed.ok) {
      const reason = signal.aborted ? 'the coordinator did not respond in time' : committed.error.message;
      return { ok: false, error: { ...committed.error, message: `failed to commit offsets: ${reason}` } };
    }
    for (const [name, position] of due) if (this.#uncommitted.get(name) === position) this.#uncommitted.delete(name);
    return success(undefined);
  }
}

/** Runs `work` with a signal that aborts after `limitMs`. */
function within<T>(client: KafkaClient, limitMs: number, work: (limit: AbortSignal) => Promise<T>): Promise<T> {
  const limit = new AbortController();
  const timer = client.options.platform.timers.after(limitMs, () => limit.abort());
  return work(limit.signal).finally(() => timer.cancel());
}
