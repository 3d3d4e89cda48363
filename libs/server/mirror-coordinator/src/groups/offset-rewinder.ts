import type { CommittedOffset, GroupImage } from '@milena/group-metadata';
import { byTopic } from '@milena/kafka-client';
import { OFFSETS_TOPIC, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { rewoundOffset, truncatedPartitions } from '@milena/mirror';
import type { TopicPartition, Uuid } from '@milena/model';
import { BackgroundTask, TimeSlicer } from '@milena/platform';
import type { CoordinatorContext } from '../coordinator-context';

const RETRY_MS = 100;

/**
 * Moves back the offsets of this broker's groups that point to records which a mirror has truncated. It needs neither
 * the source nor the link, because a failover ends the rounds. A group with members is moved back when they have
 * left, unless they have committed an offset by then. OffsetFetch returns the rewound offset in the meantime too.
 *
 * It reads a partition with its writes in flight. If those are lost, the partition's next leader checks all groups again.
 */
export class OffsetRewinder {
  /** The `truncatedPartitions` by topic id; only the topics that have some. */
  readonly #truncated = new Map<Uuid, readonly number[]>();
  /** The partitions of `__consumer_offsets` whose groups must be checked, if this broker leads them. */
  readonly #duePartitions = new Set<number>();
  /** The groups in which a check has found an offset to move back. Only they are checked again, until it is gone. */
  readonly #dueGroups = new Set<string>();
  #hasImage = false;
  readonly #task: BackgroundTask;

  constructor(private readonly context: CoordinatorContext) {
    this.#task = new BackgroundTask(context.platform, { name: 'mirror-offset-rewind', run: () => this.#run() });
  }

  apply(delta: MetadataDelta, image: MetadataImage): void {
    const changedIds = this.#hasImage ? delta.changedMirrorTopics : image.mirrorTopics.keys();
    this.#hasImage = true;
    let hasChanged = false;
    for (const id of [...changedIds, ...delta.deletedTopics.keys()]) {
      const truncated = truncatedPartitions(image, id);
      if (truncated.length === 0 && !this.#truncated.has(id)) continue;
      if (truncated.length > 0) this.#truncated.set(id, truncated);
      else this.#truncated.delete(id);
      hasChanged = true;
    }
    if (this.#truncated.size === 0) return;
    const { id = '', partitionCount = 0 } = image.topicByName(OFFSETS_TOPIC) ?? {};
    if (hasChanged) for (let index = 0; index < partitionCount; index++) this.#duePartitions.add(index);
    // The previous coordinator of a group may have failed before it was done.
    for (const index of delta.changedTopics.get(id) ?? []) this.#duePartitions.add(index);
    if (this.#duePartitions.size > 0) this.#task.trigger();
  }

  close(): void {
    this.#task.close();
  }

  async #run(): Promise<void> {
    const { platform, groups } = this.context;
    const slicer = new TimeSlicer(platform);
    for (const index of [...this.#duePartitions]) {
      const latest = groups.latestGroups(index);
      if (latest === undefined && this.#leads(index)) continue;
      this.#duePartitions.delete(index);
      for (const [groupId, group] of latest?.entries() ?? []) {
        if (slicer.isDue()) await slicer.pause();
        if (this.#needsRewind(group)) this.#dueGroups.add(groupId);
      }
    }
    for (const groupId of this.#dueGroups) {
      if (slicer.isDue()) await slicer.pause();
      if (this.#rewind(groupId) === 'done') this.#dueGroups.delete(groupId);
    }
    if (this.#duePartitions.size + this.#dueGroups.size > 0) this.#task.trigger(RETRY_MS);
  }

  /** Synchronous, because the commit would overwrite any offset that arrived between it and the read. */
  #rewind(groupId: string): 'done' | 'check-again' {
    const { groups } = this.context;
    const index = groups.partitionFor(groupId);
    const latest = groups.latestGroups(index);
    if (latest === undefined) return this.#leads(index) ? 'check-again' : 'done';
    const group = latest.group(groupId);
    if (group === undefined || !this.#needsRewind(group)) return 'done';
    // A commit would also replace the offset of an open transaction, which may be lower.
    const offsets = this.#rewoundOffsets(group).filter(
      ({ topic, partition }) => !latest.isPending(groupId, topic, partition),
    );
    const topics = byTopic(offsets, ({ partition, offset }) => ({ partition, offset, metadata: '' }));
    const commits = topics.map(({ name, partitions }) => ({ topic: name, partitions }));
    // Not awaited, so that a stalled partition delays no other. If it is rejected, the next check repeats it.
    if (commits.length > 0) void groups.commitWithoutMember(groupId, commits);
    return 'check-again';
  }

  /** Whether the metadata makes this broker the leader of a partition of `__consumer_offsets`. It may still be loading. */
  #leads(index: number): boolean {
    return this.context.image().topicByName(OFFSETS_TOPIC)?.partition(index)?.leader === this.context.config.nodeId;
  }

  #needsRewind(group: GroupImage): boolean {
    return this.#rewoundOffsets(group).length > 0 || this.#hasVoidPendingOffset(group);
  }

  #rewoundOffsets(group: GroupImage): readonly (TopicPartition & { readonly offset: number })[] {
    return [...group.offsets].flatMap(([topic, offsets]) =>
      this.#truncatedIn(topic).flatMap((partition) => {
        const offset = this.#rewound({ topic, partition }, offsets.get(partition));
        return offset === undefined ? [] : { topic, partition, offset };
      }),
    );
  }

  /** Such an offset cannot be overwritten yet: if its transaction aborts, the group is not that far. */
  #hasVoidPendingOffset({ pending }: GroupImage): boolean {
    return pending.some((offsets) => offsets.some((each) => this.#rewound(each, each.value) !== undefined));
  }

  #rewound({ topic, partition }: TopicPartition, committed: CommittedOffset | undefined): number | undefined {
    return committed && rewoundOffset(this.context.image(), { topicId: this.#idOf(topic), partition }, committed);
  }

  #truncatedIn(topic: string): readonly number[] {
    return this.#truncated.get(this.#idOf(topic)) ?? [];
  }

  #idOf(topic: string): Uuid {
    return this.context.image().topicByName(topic)?.id ?? '';
  }
}
