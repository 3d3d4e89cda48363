import type { GroupImage } from '@milena/group-metadata';
import { byTopic } from '@milena/kafka-client';
import { OFFSETS_TOPIC, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { predatesTruncation, truncatedOffsets, type TruncatedOffsets } from '@milena/mirror';
import { errorInfo, type Uuid } from '@milena/model';
import { sleep, TimeSlicer } from '@milena/platform';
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
  #isRunning = false;
  #isClosed = false;

  constructor(private readonly context: CoordinatorContext) {}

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
    if (this.#due.size > 0 && !this.#isRunning) void this.#run();
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // The broker is still applying the metadata.
    for (let delayMs = 0; this.#due.size > 0 && !this.#isClosed; delayMs = RETRY_MS) {
      await sleep(this.context.platform.timers, delayMs);
      for (const index of [...this.#due]) {
        this.#due.delete(index);
        const leader = this.context.image().topicByName(OFFSETS_TOPIC)?.partition(index)?.leader;
        if (leader === this.context.config.nodeId && !(await this.#rewindPartition(index))) this.#due.add(index);
      }
    }
    this.#isRunning = false;
  }

  /** Rewinds the groups of a partition of `__consumer_offsets`. Resolves to false if that must be repeated. */
  async #rewindPartition(index: number): Promise<boolean> {
    const committed = this.context.groups.committedGroups(index);
    if (committed === undefined) return false;
    const slicer = new TimeSlicer(this.context.platform);
    const rewinds: Promise<boolean>[] = [];
    for (const [groupId, group] of committed.groups.entries()) {
      if (slicer.isDue()) await slicer.pause();
      if (this.#voidOffsets(group).length > 0) rewinds.push(this.#rewindGroup(groupId, index));
    }
    return (await Promise.all(rewinds)).every(Boolean);
  }

  async #rewindGroup(groupId: string, index: number): Promise<boolean> {
    const { groups } = this.context;
    // This waits for the writes in flight, which the committed state would not show.
    const { error } = await groups.fetchOffsets({ groupId, topics: [], requireStable: true });
    const committed = groups.committedGroups(index);
    if (error !== 'NONE' || committed === undefined) return false;
    const offsets = this.#voidOffsets(committed.groups.group(groupId));
    if (offsets.length === 0) return true;
    const topics = byTopic(offsets, ({ partition, endOffset }) => ({ partition, offset: endOffset, metadata: '' }));
    const commits = topics.map(({ name, partitions }) => ({ topic: name, partitions }));
    return !errorInfo(await groups.commitWithoutMember(groupId, commits)).retriable;
  }

  #voidOffsets(group: GroupImage | undefined): readonly TruncatedOffsets[] {
    const image = this.context.image();
    return [...(group?.offsets ?? [])].flatMap(([topic, offsets]) =>
      (this.#truncated.get(image.topicByName(topic)?.id ?? '') ?? []).filter(({ partition, endOffset, epoch }) => {
        const local = offsets.get(partition);
        return local !== undefined && local.offset > endOffset && predatesTruncation(local, epoch);
      }),
    );
  }
}
