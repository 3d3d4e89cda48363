import type { SharePartitionId } from '@milena/cluster-protocol';
import type { GroupConfigs } from '@milena/coordinator-runtime';
import type { MetadataImage } from '@milena/metadata';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { Partition, PartitionObserver, ReplicaManager } from '@milena/replica-manager';
import type { UndeliverableRecords } from '@milena/share-partitions';
import { LedSharePartition } from './led-share-partition';
import { shareRecordSettings, type ShareRecordSettings } from './share-record-settings';
import type { Persister } from './persister';
import { WaitingMembers } from './waiting-members';

/**
 * Backoff after a failed load. A waiting ShareFetch starts the next load as soon as the share partition is unloaded.
 */
const LOAD_RETRY_MS = 100;

export interface SharePartitionManagerOptions {
  readonly platform: Platform;
  readonly image: () => MetadataImage;
  readonly configs: GroupConfigs;
  readonly states: Persister;
  /** Called with a group's rejected and exhausted records; see `LedSharePartitionOptions.onGivenUp`. */
  readonly onGivenUp: (
    groupId: string,
    partition: Partition,
    givenUp: readonly UndeliverableRecords[],
    closed: AbortSignal,
  ) => Promise<void>;
  readonly replicas: () => Pick<ReplicaManager, 'listOffsets'>;
}

/** A share partition that this broker leads, and the fetches waiting for its records. */
export interface SharePartitionEntry {
  readonly partition: Partition;
  readonly led: LedSharePartition;
  readonly waiting: WaitingMembers;
}

/**
 * The share partitions that this broker leads. Each is loaded on first use and unloaded after its group's last session.
 */
export class SharePartitionManager implements PartitionObserver {
  readonly #led = new Map<string, Partition>();
  readonly #shared = new Map<Partition, Map<string, SharePartitionEntry>>();

  constructor(private readonly options: SharePartitionManagerOptions) {}

  /**
   * Returns a share partition, starting to load it if needed. Errors: UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION,
   * NOT_LEADER_OR_FOLLOWER.
   */
  find(key: SharePartitionId): Result<SharePartitionEntry> {
    const partition = this.#led.get(`${key.topicId}:${key.partition}`);
    if (partition === undefined) return failure(this.#absence(key), 'This broker does not lead the partition.');
    const groups = this.#shared.get(partition) ?? new Map<string, SharePartitionEntry>();
    this.#shared.set(partition, groups);
    return success(groups.get(key.groupId) ?? this.#load(key, partition, groups));
  }

  /**
   * Unloads a group's share partitions once their writes have finished, unless a member has opened a session by then.
   */
  unloadGroup(groupId: string, isUnused: () => boolean): void {
    for (const [partition, groups] of this.#shared) {
      const shared = groups.get(groupId);
      if (shared === undefined) continue;
      void shared.led.settled().then(() => {
        if (isUnused()) this.#unload(partition, groupId, shared);
      });
    }
  }

  roleChanged(partition: Partition): void {
    const name = `${partition.topicId}:${partition.topicPartition.partition}`;
    if (partition.leaderState !== undefined) this.#led.set(name, partition);
    else if (this.#led.get(name) === partition) this.removed(partition);
    for (const [groupId, shared] of this.#shared.get(partition) ?? []) {
      if (!shared.led.followLeaderEpoch()) this.#unload(partition, groupId, shared);
    }
  }

  committed(partition: Partition): void {
    for (const { waiting } of this.#shared.get(partition)?.values() ?? []) waiting.wakeNext();
  }

  removed(partition: Partition): void {
    this.#led.delete(`${partition.topicId}:${partition.topicPartition.partition}`);
    for (const [groupId, shared] of this.#shared.get(partition) ?? []) this.#unload(partition, groupId, shared);
  }

  /** Unloads all share partitions, which ends their retries. */
  close(): void {
    for (const partition of this.#led.values()) this.removed(partition);
  }

  #load(key: SharePartitionId, partition: Partition, groups: Map<string, SharePartitionEntry>): SharePartitionEntry {
    const { platform, configs, states, onGivenUp } = this.options;
    const waiting = new WaitingMembers();
    const forget = (): void => this.#unload(partition, key.groupId, shared);
    const led = new LedSharePartition({
      platform,
      key,
      partition,
      states,
      onGivenUp: (givenUp, closed) => onGivenUp(key.groupId, partition, givenUp, closed),
      settings: () => shareRecordSettings(configs, key.groupId),
      firstOffset: (...where) => this.#firstOffset(...where),
      onFree: () => waiting.wakeNext(),
      onOutdated: forget,
    });
    const shared = { partition, led, waiting };
    groups.set(key.groupId, shared);
    void led.load().then((error) => {
      if (error === 'NONE') return;
      platform.logger.warn('failed to load share partition state; a later share fetch retries', { ...key, error });
      platform.timers.after(LOAD_RETRY_MS, forget);
    });
    return shared;
  }

  #unload(partition: Partition, groupId: string, shared: SharePartitionEntry): void {
    const groups = this.#shared.get(partition);
    if (groups?.get(groupId) !== shared) return;
    groups.delete(groupId);
    if (groups.size === 0) this.#shared.delete(partition);
    shared.led.close();
    shared.waiting.wakeAll();
  }

  #firstOffset(
    { topicPartition, topicId }: Partition,
    beginsAt: ShareRecordSettings['beginsAt'],
  ): Promise<Result<number>> {
    const { platform, replicas } = this.options;
    const spec = typeof beginsAt === 'number' ? platform.clock.wallMs() - beginsAt : beginsAt;
    const query = { topicPartition, topicId, currentLeaderEpoch: -1, isolation: 'uncommitted' } as const;
    return new Promise((resolve) => {
      replicas().listOffsets(
        [
          { ...query, spec },
          { ...query, spec: 'latest' },
        ],
        ([found, latest]) => {
          // No record is that recent, so start at the end of the log.
          const response = found?.error === 'NONE' && found.offset < 0 ? latest : found;
          if (response?.error === 'NONE') resolve(success(response.offset));
          else
            resolve(
              failure(
                response?.error ?? 'UNKNOWN_SERVER_ERROR',
                'Failed to resolve the start offset for share.auto.offset.reset.',
              ),
            );
        },
      );
    });
  }

  #absence({ topicId, partition }: SharePartitionId): ErrorName {
    const topic = this.options.image().topicById(topicId);
    if (topic === undefined) return 'UNKNOWN_TOPIC_ID';
    return topic.partition(partition) === undefined ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'NOT_LEADER_OR_FOLLOWER';
  }
}
