import type { ZnodeChange } from '@milena/metadata';
import { NO_NODE, type Uuid } from '@milena/model';
import { readPartitionStateBody, readTopicBody, type PartitionStateBody } from '@milena/zookeeper';
import type { World } from '../../world';
import { partitionAt, topicAt } from './znode-paths';

/** A topic as stored in ZooKeeper. */
interface WrittenTopic {
  readonly id: Uuid;
  readonly replicas: readonly (readonly number[])[];
}

/**
 * Records every version of each partition state znode. Checks K2: a partition's leader epoch never decreases, and each
 * leader epoch has one leader.
 */
export class WrittenPartitions {
  /** The existing topics, by name. */
  readonly #topics = new Map<string, WrittenTopic>();
  /** Partition states by topic id and partition, indexed by znode version. */
  readonly #states = new Map<string, PartitionStateBody[]>();
  /** Replicas that were reassigned away from a broker, as `broker topic-id partition`. */
  readonly #moved = new Set<string>();

  constructor(private readonly world: World) {}

  /** Returns the id of the topic with this name; undefined if there is none. */
  topicId(name: string): Uuid | undefined {
    return this.#topics.get(name)?.id;
  }

  /** Returns the paths of all partition state znodes, relative to the chroot. */
  statePaths(): readonly string[] {
    return [...this.#topics].flatMap(([name, { replicas }]) =>
      replicas.map((_, partition) => `/brokers/topics/${name}/partitions/${partition}/state`),
    );
  }

  /** Returns a partition's state at a znode version; undefined if that version was never written. */
  state(topicId: Uuid, partition: number, version: number): PartitionStateBody | undefined {
    return this.#states.get(`${topicId}-${partition}`)?.[version];
  }

  /** Whether the topic exists, and the broker has a replica of the partition that was never reassigned away. */
  isStillAssigned(broker: number, name: string, topicId: Uuid, partition: number): boolean {
    const topic = this.#topics.get(name);
    if (topic?.id !== topicId || this.#moved.has(`${broker} ${topicId} ${partition}`)) return false;
    return topic.replicas[partition]?.includes(broker) === true;
  }

  /** Applies one ZooKeeper transaction. Paths are relative to the chroot. */
  changed(changes: readonly ZnodeChange[]): void {
    for (const change of changes) {
      const topic = topicAt(change.path);
      const state = partitionAt(change.path);
      if (topic !== undefined) this.#topicChanged(topic, change);
      if (state !== undefined) this.#stateChanged(`${this.topicId(state.topic)}-${state.partition}`, change);
    }
  }

  #topicChanged(name: string, change: ZnodeChange): void {
    if (change.kind === 'delete') this.#topics.delete(name);
    if (!('data' in change)) return;
    const { topicId: id = '', assignment } = readTopicBody(change.data);
    const replicas = assignment.map((each) => each.replicas);
    for (const [partition, former] of (this.#topics.get(name)?.replicas ?? []).entries()) {
      for (const broker of former) {
        if (replicas[partition]?.includes(broker) !== true) this.#moved.add(`${broker} ${id} ${partition}`);
      }
    }
    this.#topics.set(name, { id, replicas });
  }

  #stateChanged(partition: string, change: ZnodeChange): void {
    if (!('data' in change)) return;
    const written = this.#states.get(partition) ?? [];
    this.#states.set(partition, written);
    const before = written.at(-1);
    const after = readPartitionStateBody(change.data);
    written.push(after);
    if (before === undefined) return;
    const { leader, leaderEpoch } = before;
    const isOlder = after.leaderEpoch < leaderEpoch;
    // A controller that found the leader dead may write the partition state without a leader before it elects one.
    const isSameLeader = after.leader === leader || after.leader === NO_NODE;
    if (!isOlder && (isSameLeader || after.leaderEpoch > leaderEpoch)) return;
    const was = `${leader} in epoch ${leaderEpoch}`;
    const is = `${after.leader} in epoch ${after.leaderEpoch}`;
    this.world.report('K2 leader epochs grow', `${partition} was led by ${was}, then by ${is}`);
  }
}
