import type { ReplicaFetchPartition, ReplicaFetchRequest, ReplicaFetchResult } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { FetchedPartition } from './fetched-partition';

const keyOf = ({ topicId, partition }: Pick<ReplicaFetchPartition, 'topicId' | 'partition'>): string =>
  `${topicId}:${partition}`;
const keyOfPartition = ({ topicId, topicPartition: { partition } }: Partition): string => keyOf({ topicId, partition });

/**
 * The partitions that a broker follows at one leader, and which of them its next request has to name: the leader keeps a position
 * until it has answered about it (decision 54).
 */
export class FetchedPartitions {
  /** Whoever got records last is last here and in `#due`, so that a bounded answer starves nobody. */
  readonly #all = new Map<string, FetchedPartition>();
  /** Those of which the leader has no position. */
  readonly #due = new Set<FetchedPartition>();
  #isIncremental = false;

  constructor(private readonly limits: { readonly maxBytes: number; readonly backoffMaxMs: number }) {}

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** Those that the next request names, once their backoff is over. */
  get due(): readonly FetchedPartition[] {
    return [...(this.#isIncremental ? this.#due : this.#all.values())];
  }

  /** Follows a partition in its present leader epoch. */
  add(partition: Partition): void {
    const former = this.#all.get(keyOfPartition(partition));
    if (former !== undefined) this.#due.delete(former);
    this.#putLast(new FetchedPartition(partition, this.limits.backoffMaxMs));
  }

  /** Whether `partition` is followed in its present leader epoch. */
  has(partition: Partition): boolean {
    const fetched = this.#all.get(keyOfPartition(partition));
    return fetched?.partition === partition && fetched.leaderEpoch === partition.leader.leaderEpoch;
  }

  remove(partition: Partition): void {
    const key = keyOfPartition(partition);
    if (this.#all.get(key)?.partition !== partition) return;
    this.#all.delete(key);
    this.beginAnew();
  }

  /** The leader has other positions than it should, or none: the next request names all. */
  beginAnew(): void {
    this.#isIncremental = false;
  }

  /** What the request of this number says; undefined when every partition waits for the end of its backoff. */
  ask(request: number, nowMs: number): Pick<ReplicaFetchRequest, 'isIncremental' | 'partitions'> | undefined {
    const { due } = this;
    const delayed = due.filter(({ readyAtMs }) => readyAtMs > nowMs);
    if (delayed.length === this.#all.size) return undefined;
    const isIncremental = this.#isIncremental;
    this.#isIncremental = true;
    this.#due.clear();
    for (const each of delayed) this.#due.add(each);
    const ready = due.filter((each) => !this.#due.has(each));
    return { isIncremental, partitions: ready.map((each) => each.ask(request, this.limits.maxBytes)) };
  }

  /** Takes in the answer to that request. Of a partition that it does not name nothing is new. */
  take(request: number, results: readonly ReplicaFetchResult[], nowMs: number): void {
    const served: FetchedPartition[] = [];
    for (const result of results) {
      const fetched = this.#all.get(keyOf(result));
      if (fetched === undefined) continue;
      if (fetched.take(request, result, nowMs) === 'never') this.remove(fetched.partition);
      else if (result.records.length > 0) served.push(fetched);
      else this.#due.add(fetched);
    }
    for (const fetched of served) if (this.has(fetched.partition)) this.#putLast(fetched);
  }

  #putLast(fetched: FetchedPartition): void {
    const key = keyOfPartition(fetched.partition);
    this.#all.delete(key);
    this.#all.set(key, fetched);
    this.#due.add(fetched);
  }
}
