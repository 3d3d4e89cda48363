import type { BrokerPeers } from '@milena/broker-lifecycle';
import {
  brokerAdminRpcs,
  hasCurrentOffsets,
  type PersistedShareState,
  type SharePartitionId,
} from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import type { ErrorName, ReadableOffsets, Result, Uuid } from '@milena/model';
import { shareLag, stateBatchesFromWire } from '@milena/share-partitions';
import type { ShareGroupCoordinator } from './share-group-coordinator';
import type { Persister } from './persister';

/** Timeout for fetching a partition's offsets from its leader. */
const LEADER_TIMEOUT_MS = 2_000;
/** The sentinel for an unknown lag or epoch. */
const UNKNOWN = -1;

/** A share group's offset and lag in one partition. */
export interface ShareGroupOffset {
  /** The first offset that is neither acknowledged nor archived; -1 if the group has not started consuming. */
  readonly startOffset: number;
  readonly leaderEpoch: number;
  /** The number of records that are neither acknowledged, archived nor deleted; -1 if unknown. */
  readonly lag: number;
}

export interface ShareGroupOffsetsOptions {
  readonly image: () => MetadataImage;
  readonly groups: ShareGroupCoordinator;
  readonly states: Persister;
  readonly peers: Pick<BrokerPeers, 'call'>;
}

/** Handles the admin requests that describe, alter and delete share group offsets (KIP-932). */
export class ShareGroupOffsets {
  constructor(private readonly options: ShareGroupOffsetsOptions) {}

  /** Returns a share group's start offset and lag in an initialized partition. */
  async describe(key: SharePartitionId): Promise<Result<ShareGroupOffset>> {
    const state = await this.options.states.read({ key, leaderEpoch: UNKNOWN });
    if (!state.ok) return state;
    const { startOffset, leaderEpoch } = state.value;
    return { ok: true, value: { startOffset, leaderEpoch, lag: await this.#lag(key, state.value) } };
  }

  /**
   * Sets a share group's start offsets, creating the group if needed. Errors: NON_EMPTY_GROUP, and GROUP_ID_NOT_FOUND if
   * a group of another type has the id.
   */
  async alter(groupId: string, offsets: readonly (SharePartitionId & { startOffset: number })[]): Promise<ErrorName> {
    const { groups, states } = this.options;
    const { error, members, epoch } = await groups.describeShareGroup(groupId);
    if (error === 'GROUP_ID_NOT_FOUND' && offsets.length === 0) return 'NONE';
    // Create the group first, so that no share state is written under the id of a group of another type.
    const groupError = error === 'GROUP_ID_NOT_FOUND' ? await groups.shareStatesInitialized(groupId, new Map()) : error;
    if (groupError !== 'NONE') return groupError;
    if (members.length > 0) return 'NON_EMPTY_GROUP';
    const partitions = new Map<Uuid, Set<number>>();
    // Each is a write, so only the last offset of a repeated partition is applied.
    const distinct = new Map(offsets.map((offset) => [`${offset.topicId} ${offset.partition}`, offset]));
    for (const { startOffset, ...key } of distinct.values()) {
      const failed = await states.initialize({ key, stateEpoch: epoch, startOffset });
      if (failed !== 'NONE') return failed;
      partitions.set(key.topicId, (partitions.get(key.topicId) ?? new Set()).add(key.partition));
    }
    return partitions.size === 0 ? 'NONE' : groups.shareStatesInitialized(groupId, partitions);
  }

  /** Deletes a share group's offsets for the topics. Errors: NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND. */
  async deleteOffsets(groupId: string, topicIds: ReadonlySet<Uuid>): Promise<ErrorName> {
    const { groups, states } = this.options;
    const group = await groups.describeShareGroup(groupId);
    if (group.error !== 'NONE') return group.error;
    if (group.members.length > 0) return 'NON_EMPTY_GROUP';
    for (const topicId of topicIds) {
      for (const partition of group.states.initialized.get(topicId)?.partitions ?? []) {
        const failed = await states.delete({ groupId, topicId, partition });
        if (failed !== 'NONE') return failed;
      }
    }
    return groups.shareStatesDeleted(groupId, topicIds);
  }

  async #lag(key: SharePartitionId, state: PersistedShareState): Promise<number> {
    const { startOffset, deliveryCompleteCount, batches } = state;
    if (startOffset < 0 || deliveryCompleteCount < 0) return UNKNOWN;
    const log = await this.#leaderLog(key);
    return log === undefined ? UNKNOWN : shareLag({ startOffset, batches: stateBatchesFromWire(batches) }, log);
  }

  /** Fetches a partition's offsets from its leader; undefined if the leader is not available. */
  async #leaderLog({ topicId, partition }: SharePartitionId): Promise<ReadableOffsets | undefined> {
    const { image, peers } = this.options;
    const topic = image().topicById(topicId);
    const leader = topic?.partition(partition)?.leader;
    if (topic === undefined || leader === undefined) return undefined;
    const request = { partitions: [{ topic: topic.name, partition }] };
    const response = await peers.call(leader, brokerAdminRpcs.describeReplicaLogs, request, {
      timeoutMs: LEADER_TIMEOUT_MS,
    });
    return response.ok ? response.value.logs.find(hasCurrentOffsets) : undefined;
  }
}
