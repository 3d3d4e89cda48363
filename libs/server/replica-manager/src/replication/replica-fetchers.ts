import type { MetadataImage } from '@milena/metadata';
import { endpointText, type Endpoint } from '@milena/model';
import type { Partition } from '../partition/partition';
import type { FetchedPartition } from './fetched-partition';
import { ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher';

/** The options that all replica fetchers of a broker share. */
export interface ReplicaFetchersOptions extends Omit<ReplicaFetcherOptions, 'leaderId' | 'endpoint'> {
  /** Name of the listener on which followers connect to leaders. */
  readonly interBrokerListenerName: string;
}

/** Manages a broker's replica fetchers, one per leader from which it replicates. */
export class ReplicaFetchers {
  readonly #byLeader = new Map<number, { readonly fetcher: ReplicaFetcher; readonly address: string }>();
  readonly #leaderOf = new Map<Partition, number>();

  constructor(private readonly options: ReplicaFetchersOptions) {}

  /**
   * Assigns these partitions to the fetchers of their current leaders, and reconnects to leaders whose address changed.
   */
  update(partitions: Iterable<Partition>, image: MetadataImage): void {
    const woken = this.#reconnect(image);
    for (const partition of partitions) {
      const fetcher = this.#assign(partition, image);
      if (fetcher !== undefined) woken.add(fetcher);
    }
    for (const [leaderId, { fetcher }] of this.#byLeader) {
      if (!fetcher.partitions.isEmpty) continue;
      fetcher.close();
      this.#byLeader.delete(leaderId);
    }
    for (const fetcher of woken) fetcher.wake();
  }

  /** Stops fetching a partition. */
  remove(partition: Partition): void {
    const leaderId = this.#leaderOf.get(partition);
    if (leaderId === undefined) return;
    this.#leaderOf.delete(partition);
    this.#byLeader.get(leaderId)?.fetcher.partitions.remove(partition);
  }

  /** Reports a partition's new clean offset or local start to its leader with the next fetch, even if it is idle. */
  positionChanged(partition: Partition): void {
    const leaderId = this.#leaderOf.get(partition);
    if (leaderId !== undefined) this.#byLeader.get(leaderId)?.fetcher.partitions.markDue(partition);
  }

  /** Reports the replicas in stalled log directories to their leaders. */
  reportStalled(): void {
    for (const { fetcher } of this.#byLeader.values()) fetcher.reportStalled();
  }

  /** Fetches the replicas of a log directory again, after it has recovered from a stall. */
  resumeStalled(): void {
    for (const { fetcher } of this.#byLeader.values()) {
      fetcher.partitions.resetSession();
      fetcher.wake();
    }
  }

  /** Returns the fetch state of every partition that this broker follows. */
  fetchedPartitions(): readonly FetchedPartition[] {
    return [...this.#byLeader.values()].flatMap(({ fetcher }) => fetcher.partitions.all);
  }

  close(): void {
    for (const { fetcher } of this.#byLeader.values()) fetcher.close();
    this.#byLeader.clear();
    this.#leaderOf.clear();
  }

  /** Replaces the fetchers of leaders whose address changed. Returns the new fetchers. */
  #reconnect(image: MetadataImage): Set<ReplicaFetcher> {
    const woken = new Set<ReplicaFetcher>();
    for (const [leaderId, { fetcher, address }] of this.#byLeader) {
      const endpoint = this.#endpointOf(leaderId, image);
      if (endpoint !== undefined && endpointText(endpoint) === address) continue;
      fetcher.close();
      this.#byLeader.delete(leaderId);
      for (const [partition, leader] of this.#leaderOf) {
        if (leader !== leaderId) continue;
        this.#leaderOf.delete(partition);
        const successor = this.#assign(partition, image);
        if (successor !== undefined) woken.add(successor);
      }
    }
    return woken;
  }

  /** Assigns a partition to its leader's fetcher and returns that. Undefined if nothing changed or there is none. */
  #assign(partition: Partition, image: MetadataImage): ReplicaFetcher | undefined {
    const { leaderId } = partition.leader;
    const current = this.#leaderOf.get(partition);
    const isFollower = partition.role === 'follower' && leaderId >= 0 && leaderId !== this.options.nodeId;
    const fetcher = isFollower ? this.#fetcherOf(leaderId, image) : undefined;
    if (current === leaderId && fetcher?.partitions.has(partition) === true) return undefined;
    this.remove(partition);
    if (fetcher === undefined) return undefined;
    fetcher.partitions.add(partition);
    this.#leaderOf.set(partition, leaderId);
    return fetcher;
  }

  #fetcherOf(leaderId: number, image: MetadataImage): ReplicaFetcher | undefined {
    const known = this.#byLeader.get(leaderId);
    if (known !== undefined) return known.fetcher;
    const endpoint = this.#endpointOf(leaderId, image);
    if (endpoint === undefined) return undefined;
    const fetcher = new ReplicaFetcher({ ...this.options, leaderId, endpoint });
    this.#byLeader.set(leaderId, { fetcher, address: endpointText(endpoint) });
    return fetcher;
  }

  #endpointOf(leaderId: number, image: MetadataImage): Endpoint | undefined {
    const { interBrokerListenerName } = this.options;
    return image.broker(leaderId)?.listeners.find(({ name }) => name === interBrokerListenerName);
  }
}
