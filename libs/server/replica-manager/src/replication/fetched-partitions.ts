import type { Uuid } from '@milena/model';
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResult,
  StalledReplica,
} from '@milena/replication';
import type { Partition } from '../partition/partition';
import { FetchedPartition, type FetchedPartitionOptions } from './fetched-partition';

type PartitionId = Pick<ReplicaFetchPartition, 'topicId' | 'partition'>;

const idOf = ({ topicId, topicPartition: { partition } }: Partition): PartitionId => ({ topicId, partition });

/**
 * The partitions that a broker fetches from one leader, and which of them the next request must list. The leader
 * retains a partition's fetch position until it includes that partition in a response (decision 54).
 */
export class FetchedPartitions {
  /**
   * A partition that received records moves to the end, here and in `#due`, so that size limits starve no partition.
   */
  readonly #all = new Set<FetchedPartition>();
  readonly #byTopicId = new Map<Uuid, Map<number, FetchedPartition>>();
  /** The partitions for which the leader has no fetch position. */
  readonly #due = new Set<FetchedPartition>();
  #isIncremental = false;
  #isStallReportDue = false;

  constructor(private readonly options: FetchedPartitionOptions) {}

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  get all(): readonly FetchedPartition[] {
    return [...this.#all];
  }

  /** The partitions that the next request must list, once no backoff or throttle delays them. */
  get due(): readonly FetchedPartition[] {
    return [...(this.#isIncremental ? this.#due : this.#all)];
  }

  /** Starts fetching a partition in its current leader epoch. */
  add(partition: Partition): void {
    const id = idOf(partition);
    const former = this.#get(id);
    if (former !== undefined) {
      this.#all.delete(former);
      this.#due.delete(former);
    }
    const fetched = new FetchedPartition(partition, this.options);
    const siblings = this.#byTopicId.get(id.topicId) ?? new Map<number, FetchedPartition>();
    this.#byTopicId.set(id.topicId, siblings.set(id.partition, fetched));
    this.#putLast(fetched);
  }

  /** Whether `partition` is being fetched in its current leader epoch. */
  has(partition: Partition): boolean {
    const fetched = this.#get(idOf(partition));
    return fetched?.partition === partition && fetched.leaderEpoch === partition.leader.leaderEpoch;
  }

  /** Returns the partition with this topic id and index, if it is being fetched. */
  find(id: PartitionId): Partition | undefined {
    return this.#get(id)?.partition;
  }

  remove(partition: Partition): void {
    const id = idOf(partition);
    const siblings = this.#byTopicId.get(id.topicId);
    const fetched = siblings?.get(id.partition);
    if (siblings === undefined || fetched?.partition !== partition) return;
    siblings.delete(id.partition);
    if (siblings.size === 0) this.#byTopicId.delete(id.topicId);
    this.#all.delete(fetched);
    this.resetSession();
  }

  /** Makes the next request list a partition, although its fetch offset has not changed. */
  markDue(partition: Partition): void {
    const fetched = this.#get(idOf(partition));
    if (fetched !== undefined) this.#due.add(fetched);
  }

  /** Makes the next request list the replicas whose log directory is stalled. Returns whether there are any. */
  reportStalled(): boolean {
    this.#isStallReportDue = this.#stalled().length > 0;
    return this.#isStallReportDue;
  }

  /** Makes the next request a full fetch. Call when the leader's session state is stale or lost. */
  resetSession(): void {
    this.#isIncremental = false;
  }

  /**
   * Builds the partition list of request number `request`. Returns undefined if all partitions are delayed.
   * A stalled replica is left out until `resetSession`.
   */
  nextRequest(
    request: number,
    nowMs: number,
  ): Pick<ReplicaFetchRequest, 'isIncremental' | 'partitions' | 'stalledReplicas'> | undefined {
    const partitions: ReplicaFetchPartition[] = [];
    const delayed: FetchedPartition[] = [];
    for (const each of this.due) {
      if (each.partition.directory.stall.isStalled) continue;
      const position = each.buildRequest(request, nowMs);
      if (position === undefined) delayed.push(each);
      else partitions.push(position);
    }
    if (delayed.length === this.#all.size) return undefined;
    const isIncremental = this.#isIncremental;
    this.#isIncremental = true;
    this.#due.clear();
    for (const each of delayed) this.#due.add(each);
    const stalledReplicas = this.#isStallReportDue ? this.#stalled() : undefined;
    this.#isStallReportDue = false;
    return { isIncremental, partitions, stalledReplicas };
  }

  /** Handles the response to request number `request`. Partitions that it omits have not changed. */
  handleResponse(request: number, results: readonly ReplicaFetchResult[], nowMs: number): void {
    const served: FetchedPartition[] = [];
    for (const result of results) {
      const fetched = this.#get(result);
      if (fetched === undefined) continue;
      if (fetched.handleResult(request, result, nowMs) === 'never') this.remove(fetched.partition);
      else if (result.records.length > 0) served.push(fetched);
      else this.#due.add(fetched);
    }
    for (const fetched of served) if (this.#all.has(fetched)) this.#putLast(fetched);
  }

  #stalled(): readonly StalledReplica[] {
    return this.all.flatMap(({ partition }) => (partition.directory.stall.isStalled ? [idOf(partition)] : []));
  }

  #get({ topicId, partition }: PartitionId): FetchedPartition | undefined {
    return this.#byTopicId.get(topicId)?.get(partition);
  }

  #putLast(fetched: FetchedPartition): void {
    this.#all.delete(fetched);
    this.#all.add(fetched);
    this.#due.add(fetched);
  }
}
