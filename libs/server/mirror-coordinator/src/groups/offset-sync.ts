import type { Plain } from '@milena/cluster-protocol';
import { isReadOnlyMirror } from '@milena/metadata';
import { compileSelector, type LinkTopic } from '@milena/mirror';
import { errorInfo, NO_OFFSET, success, type ErrorName, type Failure, type Result, type Uuid } from '@milena/model';
import { SerialQueue, TimeSlicer } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import { readMirrorStatuses } from '../read-mirror-statuses';
import type { Round, Warning } from '../round/round';
import { sourceTopicOf, type SourceCluster } from '../source/describe-source';
import { readGroupOffsets } from './read-group-offsets';
import { sendOffsets, type GroupOffsets } from './send-offsets';

type Offset = Plain<Rpc.MirrorGroupOffsets_Offset>;

/** What was last synced of a source group. */
interface SyncedGroup {
  hasMembers: boolean;
  /** By `offsetKey`. */
  readonly offsets: Map<string, Offset>;
}

/** Makes the offsets of the selected groups follow the source of one link. */
export class OffsetSync {
  /** An older read of the source must not be committed, or compared, after a newer one. */
  readonly turns = new SerialQueue();
  /** Whether the last sync has synced all that it could read. */
  isHealthy = false;
  readonly #synced = new Map<string, SyncedGroup>();
  #sequence = 0;

  /** Number of source groups that have offsets in the mirror topics. */
  get groupCount(): number {
    return this.#synced.size;
  }

  /** Returns an offset as it was last synced. */
  synced(groupId: string, offset: Pick<Offset, 'topicId' | 'partition'>): Offset | undefined {
    return this.#synced.get(groupId)?.offsets.get(offsetKey(offset));
  }

  /** Returns the groups that have members in the source cluster, and offsets in one of these topics. */
  activeGroups(isInTopics: (topicId: Uuid) => boolean): readonly string[] {
    const isActive = ({ hasMembers, offsets }: SyncedGroup) =>
      hasMembers && [...offsets.values()].some(({ topicId }) => isInTopics(topicId));
    return [...this.#synced].filter(([, group]) => isActive(group)).map(([groupId]) => groupId);
  }

  /** Returns the fields of CommitMirrorOffsets for a read of the source that begins now. */
  beginRead({ image }: Round): { readonly metadataOffset: number; readonly sequence: number } {
    this.#sequence += 1;
    return { metadataOffset: image().provenance.offset, sequence: this.#sequence };
  }

  /**
   * Syncs the offsets in some topics. It fails, after it has synced the rest, if it cannot know or commit some.
   * `isFinal` is for a promotion, which needs offsets that no open transaction of the source will change.
   */
  sync(round: Round, source: SourceCluster, topics: readonly LinkTopic[], isFinal: boolean): Promise<Result<void>> {
    return this.turns.run(async () => {
      const present = topics.filter((topic) => sourceTopicOf(source, topic).ok);
      const error = await this.#sync(round, source, new Map(present.map((topic) => [topic.name, topic])), isFinal);
      this.isHealthy = error === undefined;
      return error === undefined ? success(undefined) : { ok: false, error };
    });
  }

  async #sync(round: Round, source: SourceCluster, topics: ReadonlyMap<string, LinkTopic>, requireStable: boolean) {
    const isSelected = compileSelector(round.link.settings.groups);
    await this.#forget(round, isSelected);
    if (topics.size === 0 || round.link.settings.groups.include.length === 0) return undefined;
    const header = this.beginRead(round);
    const knownGroupIds = new Set(this.#synced.keys());
    const query = { source, topics, isSelected, knownGroupIds, pick: (all: readonly string[]) => all, requireStable };
    const read = await readGroupOffsets(round, query);
    const endsReadAtMs = round.platform.clock.wallMs();
    const statusOf = await readMirrorStatuses(round, [...topics.values()]);
    const topicIds = new Set([...topics.values()].map(({ id }) => id));
    const slicer = new TimeSlicer(round.platform);
    const hasStartTime = round.link.settings.startTimestampMs > 0;
    const groups: GroupOffsets<Offset>[] = [];
    for (const [groupId, { hasMembers, offsets: sourceOffsets }] of read.groups) {
      const offsets: Offset[] = [];
      const present = new Set<string>();
      const skippedIn: Uuid[] = [];
      for (const { topic: name, partition, offset: sourceOffset, metadata } of sourceOffsets) {
        if (slicer.isDue()) await slicer.pause();
        const topic = topics.get(name);
        if (topic === undefined || partition < 0 || partition >= topic.partitionCount) continue;
        const place = { topicId: topic.id, topicVersion: topic.mirror.version, partition };
        present.add(offsetKey(place));
        if (round.image().mirrorPartition(topic.id, partition)?.stop !== undefined) continue;
        const status = statusOf(topic.id, partition);
        if (status === undefined) {
          // That is normal for a moment after a partition is created, or its leader epoch is raised.
          const message = `The offset of group '${groupId}' in ${name}-${partition} is not synced, because the partition has no leader that responds.`;
          if (requireStable) round.warn({ kind: 'group-skipped', groupId, message, blocksPromotion: true });
          continue;
        }
        const synced = this.synced(groupId, place)?.sourceOffset;
        const change = { isFirstSync: synced === undefined, hasChanged: (synced ?? sourceOffset) !== sourceOffset };
        const { leaderEpoch, highWatermark, logEndOffset, logStartOffset, sourceStartOffset } = status;
        if (hasStartTime && sourceStartOffset >= 0 && Math.max(sourceOffset, sourceStartOffset) < logStartOffset)
          skippedIn.push(topic.id);
        offsets.push({ ...place, sourceOffset, metadata, ...change, leaderEpoch, highWatermark, logEndOffset });
      }
      if (skippedIn.length > 0) {
        const message = `Group '${groupId}' has not consumed records that --since has skipped, in ${skippedIn.length} of its partitions.`;
        round.warn({ kind: 'group-skipped', groupId, message, topicIds: skippedIn, divergesGroup: true });
      }
      this.#update(groupId, hasMembers, (key, { topicId }) => topicIds.has(topicId) && !present.has(key));
      if (present.size > 0 && !this.#synced.has(groupId)) this.#synced.set(groupId, { hasMembers, offsets: new Map() });
      if (offsets.length > 0) groups.push({ groupId, offsets });
    }
    const error = await this.#commit(round, { ...header, endsReadAtMs, validateOnly: false }, groups);
    return read.error ?? error;
  }

  async #commit(round: Round, header: Parameters<typeof sendOffsets>[1], groups: readonly GroupOffsets<Offset>[]) {
    // If the response is lost and the source returns to the former offset, that must count as a change too.
    for (const { groupId, offsets } of groups)
      for (const offset of offsets.filter(({ hasChanged }) => hasChanged))
        this.#synced.get(groupId)?.offsets.set(offsetKey(offset), { ...offset, sourceOffset: NO_OFFSET });
    const sent = await sendOffsets(round, header, groups);
    let failed: Failure | undefined = sent.error;
    for (const { groupId, offsets, error, aheadCount } of sent.outcomes) {
      // A change that members have overtaken must not move the offset back when they stop.
      if (error === 'NONE' || error === 'NON_EMPTY_GROUP')
        for (const offset of offsets) this.#synced.get(groupId)?.offsets.set(offsetKey(offset), offset);
      const warn = (warning: Warning) => round.warn({ ...warning, topicIds: offsets.map(({ topicId }) => topicId) });
      if (error === 'NONE') {
        const message = `Group '${groupId}' is ahead of the source in ${aheadCount} of its partitions, and is not moved back.`;
        if (aheadCount > 0) warn({ kind: 'group-skipped', groupId, message, divergesGroup: true });
      } else if (errorInfo(error).retriable) failed ??= { code: error, message: rejection(groupId, error).message };
      else warn(rejection(groupId, error));
    }
    return failed;
  }

  /** Forgets the groups that the link no longer selects, and the offsets of topics that are writable or deleted. */
  async #forget({ image, platform }: Round, isSelected: (groupId: string) => boolean): Promise<void> {
    const slicer = new TimeSlicer(platform);
    for (const [groupId, { hasMembers }] of this.#synced) {
      if (slicer.isDue()) await slicer.pause();
      if (!isSelected(groupId)) this.#synced.delete(groupId);
      else this.#update(groupId, hasMembers, (_, { topicId }) => !isReadOnlyMirror(image().mirrorTopic(topicId)));
    }
  }

  #update(groupId: string, hasMembers: boolean, isGone: (key: string, offset: Offset) => boolean): void {
    const group = this.#synced.get(groupId);
    if (group === undefined) return;
    group.hasMembers = hasMembers;
    for (const [key, offset] of group.offsets) if (isGone(key, offset)) group.offsets.delete(key);
    if (group.offsets.size === 0) this.#synced.delete(groupId);
  }
}

/** Explains why the coordinator of a group in this cluster has rejected its offsets. */
export function rejection(groupId: string, error: ErrorName): Warning {
  if (error === 'NON_EMPTY_GROUP')
    return {
      kind: 'group-skipped',
      groupId,
      message: `Group '${groupId}' has members in this cluster.`,
      divergesGroup: true,
    };
  const reason = error === 'GROUP_ID_NOT_FOUND' ? 'It is a share group in this cluster.' : errorInfo(error).text;
  const message = `Cannot commit the offsets of group '${groupId}'. ${reason}`;
  return { kind: 'group-skipped', groupId, message, blocksPromotion: true };
}

function offsetKey({ topicId, partition }: Pick<Offset, 'topicId' | 'partition'>): string {
  return `${topicId} ${partition}`;
}
