import type { Uuid } from '@milena/model';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import { MirrorLeader } from './mirror-leader';

/**
 * Observes the mirror partitions that this broker leads. Methods run synchronously inside the operation that caused
 * them, such as a metadata change or an append, so they must not write to a partition.
 */
export interface MirrorListener {
  /** This broker leads the partition in a new leader epoch. `ended` was called for its previous epoch before. */
  began(leader: MirrorLeader): void;
  /** The leader epoch is over, the topic is writable or deleted, or the broker stops. */
  ended(leader: MirrorLeader): void;
}

/** The partitions of read-only mirror topics that this broker leads, whether they are paused, stopped or fetched. */
export class MirrorLeaders {
  readonly #leaders = new Map<Partition, MirrorLeader>();
  readonly #listeners: MirrorListener[] = [];

  constructor(private readonly hosted: Pick<HostedPartitions, 'byId'>) {}

  all(): Iterable<MirrorLeader> {
    return this.#leaders.values();
  }

  get(topicId: Uuid, index: number): MirrorLeader | undefined {
    const partition = this.hosted.byId(topicId, index);
    return partition && this.#leaders.get(partition);
  }

  /** Adds a listener for the lifetime of the broker, and calls its `began` for the current leaders. */
  watch(listener: MirrorListener): void {
    this.#listeners.push(listener);
    for (const leader of this.all()) listener.began(leader);
  }

  /** Called by the replica manager; see `PartitionObserver`. */
  roleChanged(partition: Partition): void {
    const former = this.#leaders.get(partition);
    if (former?.isCurrent === true) return;
    this.#leaders.delete(partition);
    if (former !== undefined) for (const listener of this.#listeners) listener.ended(former);
    if (partition.role !== 'leader' || !partition.settings.isReadOnlyMirror) return;
    const leader = new MirrorLeader(partition);
    this.#leaders.set(partition, leader);
    for (const listener of this.#listeners) listener.began(leader);
  }
}
