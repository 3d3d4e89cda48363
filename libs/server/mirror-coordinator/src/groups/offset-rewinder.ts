import type { CommittedOffset, GroupImage, GroupsImage } from '@milena/group-metadata';
import { byTopic } from '@milena/kafka-client';
import { OFFSETS_TOPIC, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { predatesTruncation, truncatedOffsets, type TruncatedOffsets } from '@milena/mirror';
import { errorInfo, type Uuid } from '@milena/model';
import { BackgroundTask, TimeSlicer } from '@milena/platform';
import type { CoordinatorContext } from '../coordinator-context';

const RETRY_MS = 100;

/**
 * Moves back the offsets of this broker's groups that point to records which a mirror has truncated. It needs neither
 * the source nor the link, because a failover ends the rounds. Groups with members are left to their consumers.
 */
export class OffsetRewinder {
  /** By topic id; only the topics that have some. */
  readonly #truncated = new Map<Uuid, readonly TruncatedOffsets[]>();
  /** The partitions of `__consumer_offsets` whose groups must be checked, if this broker leads them. */
  readonly #due = new Set<number>();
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
      const truncated = truncatedOffsets(image, id);
      if (truncated.length === 0 && !this.#truncated.has(id)) continue;
      if (truncated.length > 0) this.#truncated.set(id, truncated);
      else this.#truncated.delete(id);
      hasChanged = true;
    }
    if (this.#truncated.size === 0) return;
    const { id = '', partitionCount = 0 } = image.topicByName(OFFSETS_TOPIC) ?? {};
    if (hasChanged) for (let index = 0; index < partitionCount; index++) this.#due.add(index);
    // The previous coordinator of a group may have failed before it was done.
    for (const index of delta.changedTopics.get(id) ?? []) this.#due.add(index);
    if (this.#due.size > 0) this.#task.trigger();
  }

  close(): void {
    this.#task.close();
  }

  async #run(): Promise<void> {
    const { platform, config } = this.context;
    const topic = this.context.image().topicByName(OFFSETS_TOPIC);
    const led = [...this.#due].filter((index) => topic?.partition(index)?.leader === config.nodeId);
    this.#due.clear();
    const slicer = new TimeSlicer(platform);
    // All at once, so that a partition whose writes are stalled does not delay the others.
    await Promise.all(
      led.map(async (index) => {
        if (!(await this.#rewindPartition(index, slicer))) this.#due.add(index);
      }),
    );
    if (this.#due.size > 0) this.#task.trigger(RETRY_MS);
  }

  /** Rewinds the groups of a partition of `__consumer_offsets`. Resolves to false if that must be repeated. */
  async #rewindPartition(index: number, slicer: TimeSlicer): Promise<boolean> {
    const committed = await this.#committedGroups(index);
    if (committed === undefined) return false;
    const rewinds: Promise<boolean>[] = [];
    let awaitsTransaction = false;
    for (const [groupId, group] of committed.entries()) {
      if (slicer.isDue()) await slicer.pause();
      if (this.#voidOffsets(group).length > 0) rewinds.push(this.#rewindGroup(groupId, index));
      awaitsTransaction ||= this.#hasVoidPendingOffset(group);
    }
    return (await Promise.all(rewinds)).every(Boolean) && !awaitsTransaction;
  }

  async #rewindGroup(groupId: string, index: number): Promise<boolean> {
    const committed = await this.#committedGroups(index);
    if (committed === undefined) return false;
    const voided = this.#voidOffsets(committed.group(groupId));
    // A commit would also replace the offset of an open transaction, which may be lower.
    const offsets = voided.filter(({ topic, partition }) => !committed.isPending(groupId, topic, partition));
    if (offsets.length === 0) return voided.length === 0;
    const topics = byTopic(offsets, ({ partition, endOffset }) => ({ partition, offset: endOffset, metadata: '' }));
    const commits = topics.map(({ name, partitions }) => ({ topic: name, partitions }));
    const error = await this.context.groups.commitWithoutMember(groupId, commits);
    return !errorInfo(error).retriable && offsets.length === voided.length;
  }

  async #committedGroups(index: number): Promise<GroupsImage | undefined> {
    const { groups } = this.context;
    return (await groups.awaitWrites(index)) === 'NONE' ? groups.committedGroups(index)?.groups : undefined;
  }

  #voidOffsets(group: GroupImage | undefined): readonly TruncatedOffsets[] {
    return [...(group?.offsets ?? [])].flatMap(([topic, offsets]) =>
      this.#truncatedIn(topic).filter((truncated) => isVoid(offsets.get(truncated.partition), truncated)),
    );
  }

  /** Such an offset cannot be overwritten yet: if its transaction aborts, the group is not that far. */
  #hasVoidPendingOffset({ pending }: GroupImage): boolean {
    return pending.some((offsets) =>
      offsets.some(({ topic, partition, value }) =>
        this.#truncatedIn(topic).some((truncated) => truncated.partition === partition && isVoid(value, truncated)),
      ),
    );
  }

  #truncatedIn(topic: string): readonly TruncatedOffsets[] {
    return this.#truncated.get(this.context.image().topicByName(topic)?.id ?? '') ?? [];
  }
}

function isVoid(committed: CommittedOffset | undefined, { endOffset, epoch }: TruncatedOffsets): boolean {
  return committed !== undefined && committed.offset > endOffset && predatesTruncation(committed, epoch);
}
