import { hasDirectory, type MetadataImage, type PartitionState, type TopicImage } from '@milena/metadata';
import { errorCode, NO_NODE, ZERO_UUID } from '@milena/model';
import { clientEndpoint } from '../cluster/client-endpoints';

/** The partition fields that Metadata and DescribeTopicPartitions responses have in common. */
export interface PartitionView {
  readonly errorCode: number;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
  readonly offlineReplicas: readonly number[];
}

/**
 * Describes partitions for the clients of one listener. A replica is offline if its broker is fenced, lacks that
 * listener, or has lost the replica's log directory. A partition gets an error if its leader is missing, fenced or
 * lacks the listener.
 */
export class PartitionViews {
  readonly #isOnline = new Map<number, boolean>();

  constructor(
    readonly image: MetadataImage,
    readonly listenerName: string,
  ) {}

  /** All partitions of a topic in order. */
  all(topic: TopicImage): readonly PartitionView[] {
    return [...topic.partitions()].map((state, index) => this.one(state, index));
  }

  one(state: PartitionState, partitionIndex: number): PartitionView {
    const { leader, leaderEpoch, replicas, isr, directories } = state;
    const hasLeader = leader !== NO_NODE && this.#online(leader);
    return {
      errorCode: hasLeader ? 0 : errorCode(this.#leaderError(leader)),
      partitionIndex,
      leaderId: hasLeader ? leader : NO_NODE,
      leaderEpoch,
      replicaNodes: replicas,
      isrNodes: isr,
      offlineReplicas: replicas.filter(
        (id, index) => !this.#online(id) || !hasDirectory(this.image.broker(id), directories[index] ?? ZERO_UUID),
      ),
    };
  }

  #leaderError(leader: number): 'LEADER_NOT_AVAILABLE' | 'LISTENER_NOT_FOUND' {
    const broker = this.image.broker(leader);
    return broker === undefined || broker.fenced ? 'LEADER_NOT_AVAILABLE' : 'LISTENER_NOT_FOUND';
  }

  #online(id: number): boolean {
    const known = this.#isOnline.get(id);
    if (known !== undefined) return known;
    const broker = this.image.broker(id);
    const online = broker !== undefined && !broker.fenced && clientEndpoint(broker, this.listenerName) !== undefined;
    this.#isOnline.set(id, online);
    return online;
  }
}
