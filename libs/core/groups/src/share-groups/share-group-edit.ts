import {
  replayShareGroup,
  type CoordinatorRecord,
  type NamedPartitions,
  type Partitions,
  type ShareGroup,
  type ShareGroupChange,
} from '@milena/group-metadata';
import { hashOfTopics } from '../consumer-groups/subscriptions';
import type { ShareGroupSettings } from '../group-settings';
import type { TopicsView } from '../topics-view';

/** The configuration, topic metadata and time that share group decisions depend on. */
export interface ShareGroupEnvironment {
  readonly settings: ShareGroupSettings;
  readonly topics: TopicsView;
  /** Wall-clock time in ms. */
  readonly nowMs: number;
}

/** A pending change to a share group: the records to write, and the group with those records applied. */
export class ShareGroupEdit {
  readonly records: CoordinatorRecord[] = [];

  constructor(
    readonly groupId: string,
    public group: ShareGroup,
    readonly around: ShareGroupEnvironment,
  ) {}

  write(change: ShareGroupChange): void {
    this.records.push({ type: 'ShareGroup', groupId: this.groupId, change });
    this.group = replayShareGroup(this.group, change);
  }

  /** Bumps the group epoch, which calls for a new target assignment. */
  bumpEpoch(): void {
    this.write({ kind: 'epoch', value: { epoch: this.group.epoch + 1, topicsHash: this.topicsHash() } });
  }

  topicsHash(): number {
    const names = [...this.#topicNames()].sort();
    return hashOfTopics(names.flatMap((name) => this.around.topics.byName(name) ?? []));
  }

  /** Marks subscribed partitions that have no share state yet as initializing. */
  markInitializing(): void {
    const { initializing, initialized } = this.group.state;
    const wanted = new Map(initializing);
    for (const name of this.#topicNames()) {
      const topic = this.around.topics.byName(name);
      if (topic === undefined) continue;
      const known = [initializing, initialized].map((partitions) => partitions.get(topic.id)?.partitions);
      const count = (known[0]?.size ?? 0) + (known[1]?.size ?? 0);
      if (count >= topic.partitionCount) continue;
      const all = Array.from({ length: topic.partitionCount }, (_, partition) => partition);
      const missing = all.filter((partition) => known[1]?.has(partition) !== true);
      wanted.set(topic.id, { name, partitions: new Set(missing) });
    }
    if (wanted.size === initializing.size && [...wanted].every(([id, value]) => initializing.get(id) === value)) return;
    this.write({ kind: 'state', value: { initializing: wanted, initialized: this.#existing(initialized) } });
  }

  /** Marks the partitions' share state as initialized and bumps the group epoch, so that they can be assigned. */
  markInitialized(partitions: Partitions): void {
    const initializing = new Map(this.group.state.initializing);
    const initialized = new Map(this.#existing(this.group.state.initialized));
    for (const [topicId, done] of partitions) {
      const waiting = initializing.get(topicId);
      const before = initialized.get(topicId);
      const name = waiting?.name ?? before?.name ?? this.around.topics.byId(topicId)?.name;
      if (name === undefined) continue;
      initialized.set(topicId, { name, partitions: new Set([...(before?.partitions ?? []), ...done]) });
      const left = new Set([...(waiting?.partitions ?? [])].filter((partition) => !done.has(partition)));
      if (left.size > 0) initializing.set(topicId, { name, partitions: left });
      else initializing.delete(topicId);
    }
    this.write({ kind: 'state', value: { initializing, initialized } });
    this.bumpEpoch();
  }

  #topicNames(): ReadonlySet<string> {
    return new Set([...this.group.members.values()].flatMap(({ topicNames }) => topicNames));
  }

  /** Drops deleted topics. The share coordinator deletes their state on its own. */
  #existing(partitions: NamedPartitions): NamedPartitions {
    return new Map([...partitions].filter(([topicId]) => this.around.topics.byId(topicId) !== undefined));
  }
}
