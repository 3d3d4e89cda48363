import type { CommitOffsetsRequest, JoinGroupRequest, JoinGroupResponse } from '@milena/groups';
import { OFFSETS_TOPIC, type PartitionChangeRecord } from '@milena/metadata';
import { NO_NODE, type Int64 } from '@milena/model';
import { ClusterFixture, type ClusterFixtureOptions, type FixtureServerOptions } from '@milena/replica-manager/testing';
import type { GroupCoordinators } from '../group-coordinators';
import type { GroupServer } from './group-server';

/** The result of a promise; `value` is undefined until the promise resolves. */
export interface Pending<T> {
  value: T | undefined;
}

/** Directory of a broker's state store. */
export const STATE_STORE_DIR = '/data/.coordinator-state';

/**
 * Test fixture for the group coordinator: `__consumer_offsets` has one partition, and there is no initial rebalance
 * delay.
 */
export class GroupCoordinatorFixture<Server extends GroupServer = GroupServer> extends ClusterFixture<Server> {
  constructor(
    createServer: (options: FixtureServerOptions) => Server,
    { config = {}, ...options }: ClusterFixtureOptions = {},
  ) {
    super(createServer, {
      ...options,
      config: { 'offsets.topic.num.partitions': '1', 'group.initial.rebalance.delay.ms': '0', ...config },
    });
  }

  groups(id: number): GroupCoordinators {
    return this.broker(id).server.context.groups;
  }

  /** Id of the broker that is the group coordinator. */
  get coordinatorId(): number {
    return this.log.image.topicByName(OFFSETS_TOPIC)?.partition(0)?.leader ?? NO_NODE;
  }

  /** Starts brokers, looks up the group coordinator through the first one, and waits until it has loaded. */
  async startGroups(...ids: readonly number[]): Promise<void> {
    await this.start(...ids);
    await this.time.resolve(this.groups(ids[0] ?? 1).locate('g'), 60_000);
    await this.awaitCoordinator();
  }

  /** Waits until the coordinator has loaded its groups. */
  async awaitCoordinator(withinMs = 60_000): Promise<void> {
    for (let waitedMs = 0; waitedMs < withinMs; waitedMs += 10) {
      if (this.coordinatorId !== NO_NODE && (await this.errorAt(this.coordinatorId)) === 'NONE') return;
      await this.time.advance(10);
    }
    throw new Error('no group coordinator has loaded');
  }

  /** Returns the error code with which a broker responds to DescribeGroups. */
  async errorAt(id: number): Promise<string> {
    return (await this.time.resolve(this.groups(id).describeGroup('g'))).error;
  }

  /** Changes the `__consumer_offsets` partition, for example to move the coordinator. */
  change(change: Omit<PartitionChangeRecord, 'type' | 'topicId' | 'partitionId'>): void {
    const topic = this.log.image.topicByName(OFFSETS_TOPIC);
    if (topic === undefined) throw new Error('there is no coordinator');
    this.log.append([{ type: 'PartitionChangeRecord', topicId: topic.id, partitionId: 0, ...change }]);
  }

  /** Joins a group as its only member and completes the sync. Returns the JoinGroup response. */
  async joinAlone(id: number, groupId: string): Promise<JoinGroupResponse> {
    const joined = await this.time.resolve(this.groups(id).joinGroup(joining(groupId)));
    const { memberId, generationId } = joined;
    const assignments = [{ memberId, assignment: Buffer.from('all') }];
    const synced = await this.time.resolve(this.groups(id).syncGroup({ groupId, memberId, generationId, assignments }));
    if (synced.error !== 'NONE') throw new Error(`SyncGroup returned ${synced.error}`);
    return joined;
  }

  /** Commits one offset and returns the error code. */
  async commit(
    id: number,
    request: { groupId: string; offset: number } & Partial<CommitOffsetsRequest>,
  ): Promise<string> {
    const { topics } = await this.time.resolve(this.groups(id).commitOffsets(committing(request)), 60_000);
    return topics[0]?.partitions[0]?.error ?? 'no response';
  }

  /** Returns the group's committed offset for partition 0 of `events`, or the error code. */
  async committed(id: number, groupId: string): Promise<Int64 | string> {
    const topics = [{ topic: 'events', partitions: [0] }];
    const fetched = await this.time.resolve(this.groups(id).fetchOffsets({ groupId, topics }));
    return fetched.error === 'NONE' ? (fetched.topics[0]?.partitions[0]?.offset ?? -1) : fetched.error;
  }

  /** Returns all groups of a coordinator with their descriptions and committed offsets. */
  async describeAllGroups(id: number): Promise<unknown> {
    const groups = this.groups(id);
    const listed = await this.time.resolve(groups.listGroups({ states: [], types: [] }));
    const details = listed.groups.map(async ({ groupId }) => ({
      description: await groups.describeGroup(groupId),
      offsets: await groups.fetchOffsets({ groupId }),
    }));
    return { listed, details: await this.time.resolve(Promise.all(details)) };
  }
}

/** Builds a JoinGroup request with one protocol. */
export function joining(groupId: string, memberId = ''): JoinGroupRequest {
  return {
    groupId,
    memberId,
    clientId: 'spec',
    clientHost: '/127.0.0.1',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.from('metadata') }],
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 20_000,
    requiresKnownMemberId: false,
    supportsSkippingAssignment: true,
  };
}

/** Builds an OffsetCommit request for partition 0 of `events`. */
export function committing({
  groupId,
  offset,
  ...rest
}: { groupId: string; offset: number } & Partial<CommitOffsetsRequest>): CommitOffsetsRequest {
  const partitions = [{ partition: 0, offset, leaderEpoch: -1, metadata: '' }];
  return { groupId, generationId: -1, memberId: '', topics: [{ topic: 'events', partitions }], ...rest };
}

/** Exposes the result of a promise, so that a spec can check it without awaiting it. */
export function pending<T>(promise: Promise<T>): Pending<T> {
  const response: Pending<T> = { value: undefined };
  void promise.then((value) => (response.value = value));
  return response;
}
