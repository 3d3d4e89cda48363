import type { BrokerPeers } from '@milena/broker-lifecycle';
import { offsetForLeaderEpochRpc, type SharePartitionId, type PersistedShareState } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { failure, type ErrorName, type Offset, type Result, type Uuid } from '@milena/model';
import type { ShareGroupCoordinator } from './share-group-coordinator';
import type { Persister } from './persister';

/** Timeout for fetching a partition's end offset from its leader. */
const END_TIMEOUT_MS = 2_000;
/** The sentinel for an unknown lag or epoch. */
const UNKNOWN = -1;

/** A share group's offset and lag in one partition. */
export interface ShareGroupOffset {
  /** The first offset that is neither acknowledged nor archived; -1 if the group has not started consuming. */
  readonly startOffset: number;
  readonly leaderEpoch: number;
  /** The number of records that are neither acknowledged nor archived; -1 if unknown. */
  readonly lag: number;
}

export interface ShareGroupOffsetsOptions {
  readonly nodeId: number;
  readonly clusterId: Uuid;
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

  async #lag(key: SharePartitionId, { startOffset, deliveryCompleteCount }: PersistedShareState): Promise<number> {
    if (startOffset < 0 || deliveryCompleteCount < 0) return UNKNOWN;
    const end = await this.#endOffset(key);
    return end.ok ? Math.max(0, end.value - startOffset - deliveryCompleteCount) : UNKNOWN;
  }

  /** Fetches a partition's end offset from its leader. */
  async #endOffset({ topicId, partition }: SharePartitionId): Promise<Result<number>> {
    const { image, nodeId, clusterId, peers } = this.options;
    const known = image().topicById(topicId)?.partition(partition);
    if (known === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', 'The partition does not exist.');
    const { leader, leaderEpoch } = known;
    const queries = [{ topicId, partition, currentLeaderEpoch: UNKNOWN, leaderEpoch }];
    const brokerEpoch = (image().broker(nodeId)?.epoch ?? 0) as Offset;
    const request = { clusterId, replicaId: nodeId, brokerEpoch, queries };
    const responded = await peers.call(leader, offsetForLeaderEpochRpc, request, { timeoutMs: END_TIMEOUT_MS });
    if (!responded.ok) return responded;
    const [response] = responded.value.responses;
    if (response?.error !== 'NONE')
      return failure(
        response?.error ?? 'UNKNOWN_SERVER_ERROR',
        'Failed to fetch the end offset from the partition leader.',
      );
    return { ok: true, value: response.endOffset };
  }
}
