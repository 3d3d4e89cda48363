import { consumerGroupHeartbeat, offsetCommit, type ResponseOf } from '@milena/kafka-protocol';
import { errorName, type Endpoint, type ErrorName } from '@milena/model';
import { CoordinatorLookup, type Coordinator } from '../../clients/coordinator-lookup';
import type { KafkaClient } from '../../clients/kafka-client';
import { GROUP_SESSION_MS } from '../../nodes/broker-node';
import type { World } from '../../world';
import type { CommittedOffsets } from './committed-offsets';
import type { PartitionOwners } from './partition-owners';

const HEARTBEAT_MS = 150;
const REVOKE_MS = 200;
/** Longer than a run, so that no member is fenced for revoking a partition slowly. */
const REBALANCE_TIMEOUT_MS = 60_000;

/** Options of `GroupMember`. */
export interface GroupMemberOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly bootstrap: readonly Endpoint[];
  readonly name: string;
  readonly group: string;
  readonly topic: string;
  /** The number of partitions of the topic. */
  readonly partitions: number;
  readonly owners: PartitionOwners;
  readonly commits: CommittedOffsets;
  /** Returns an offset that is higher than any that a member has committed to the partition. */
  readonly nextOffset: (partition: number) => number;
  /**
   * Whether a broker is the coordinator according to the latest metadata. A deposed one may respond from stale state.
   */
  readonly isCoordinator: (nodeId: number) => boolean;
}

/** Errors after which a member must rejoin the group. */
const FENCED: ReadonlySet<ErrorName> = new Set<ErrorName>(['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH']);

/** One incarnation of a member, with a member id of its own. */
interface MemberIncarnation {
  readonly memberId: string;
  epoch: number;
  partitions: ReadonlySet<number>;
  /**
   * Whether the next heartbeat must include all fields, because the owned partitions changed or a response was lost.
   */
  hasChanges: boolean;
}

/** A KIP-848 consumer that commits increasing offsets for its assigned partitions. */
export class GroupMember {
  readonly #lookup: CoordinatorLookup;
  #incarnations = 0;
  #incarnation: MemberIncarnation;
  #isStopped = false;
  #silentUntilMs = 0;

  constructor(private readonly options: GroupMemberOptions) {
    this.#lookup = new CoordinatorLookup({ ...options, key: options.group, keyType: 'group' });
    this.#incarnation = this.#nextIncarnation();
  }

  /** The member epoch; 0 while the member is not in the group. */
  get epoch(): number {
    return this.#incarnation.epoch;
  }

  async run(): Promise<void> {
    while (!this.#isStopped) {
      if (this.options.world.time.nowMs() >= this.#silentUntilMs) await this.#heartbeat(this.#incarnation);
      await Promise.all(
        [...this.#incarnation.partitions].map((partition) => this.#commit(this.#incarnation, partition)),
      );
      await this.options.client.pause(HEARTBEAT_MS);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Simulates killing the process and starting a new one. */
  die(): void {
    this.#setOwned(this.#incarnation, new Set());
    this.#incarnation = this.#nextIncarnation();
  }

  /** Sends no heartbeats for `forMs` but keeps committing, while its partitions are reassigned to other members. */
  fallSilent(forMs: number): void {
    this.#silentUntilMs = this.options.world.time.nowMs() + forMs;
  }

  /** Leaves the group, and later rejoins with a new member id. */
  async leave(): Promise<void> {
    const { memberId, epoch } = this.#incarnation;
    this.die();
    const coordinator = epoch === 0 ? undefined : await this.#lookup.find();
    if (coordinator === undefined) return;
    const { client, group: groupId } = this.options;
    await client.call(coordinator.endpoint, consumerGroupHeartbeat, 1, { groupId, memberId, memberEpoch: -1 });
  }

  #nextIncarnation(): MemberIncarnation {
    const memberId = `${this.options.name}-${(this.#incarnations += 1)}`;
    return { memberId, epoch: 0, partitions: new Set(), hasChanges: true };
  }

  async #heartbeat(incarnation: MemberIncarnation): Promise<void> {
    const { client, world, group: groupId, topic } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return;
    const topicId = client.topicId(topic);
    if (topicId === undefined) return client.refresh([topic]);
    const { memberId, epoch: memberEpoch, hasChanges } = incarnation;
    const topicPartitions =
      incarnation.partitions.size === 0 ? [] : [{ topicId, partitions: [...incarnation.partitions] }];
    const everything = { rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS, subscribedTopicNames: [topic], topicPartitions };
    const requestedMs = world.time.nowMs();
    incarnation.hasChanges = false;
    const response = await client.call(coordinator.endpoint, consumerGroupHeartbeat, 1, {
      groupId,
      memberId,
      memberEpoch,
      ...(hasChanges ? everything : {}),
    });
    if (incarnation !== this.#incarnation) return;
    const error = response === undefined ? undefined : errorName(response.errorCode);
    const assigned = response?.assignment?.topicPartitions[0]?.partitions;
    world.logger.debug('heartbeat response', {
      host: memberId,
      memberEpoch,
      error,
      epoch: response?.memberEpoch,
      assigned,
    });
    if (response !== undefined && error === 'NONE') {
      if (hasChanges && response.assignment !== null && memberEpoch > 0 && response.memberEpoch > memberEpoch) {
        void this.#commitAsZombie(incarnation, assigned ?? [], coordinator);
      }
      return this.#handleHeartbeatResponse(incarnation, response, { coordinator, requestedMs });
    }
    incarnation.hasChanges = true;
    if (error !== undefined && FENCED.has(error)) {
      this.#setOwned(incarnation, new Set());
      incarnation.epoch = 0;
    } else this.#lookup.forget();
  }

  async #handleHeartbeatResponse(
    incarnation: MemberIncarnation,
    { memberEpoch, assignment }: ResponseOf<typeof consumerGroupHeartbeat>,
    { coordinator, requestedMs }: { readonly coordinator: Coordinator; readonly requestedMs: number },
  ): Promise<void> {
    const { world, owners, commits, group, isCoordinator } = this.options;
    const isTrue = isCoordinator(coordinator.nodeId);
    if (memberEpoch < incarnation.epoch && isTrue) {
      world.report('G8 epochs grow', `${incarnation.memberId} goes from epoch ${incarnation.epoch} to ${memberEpoch}`);
    }
    incarnation.epoch = memberEpoch;
    if (assignment !== null) await this.#applyAssignment(incarnation, assignment.topicPartitions);
    if (incarnation !== this.#incarnation) return;
    if (!isTrue) return;
    for (const partition of incarnation.partitions) {
      if (owners.has(incarnation.memberId, partition, requestedMs + GROUP_SESSION_MS))
        commits.takenOver(`${group}-${partition}`);
    }
  }

  /**
   * G2: commits with the former member epoch for a partition that the member does not own in its new epoch. Only a partition
   * that the member has owned ever since the former epoch may be committed with it (KIP-1251). That includes a
   * partition that is being revoked, so the heartbeat must have reported the owned partitions, and the member must keep them all.
   */
  async #commitAsZombie(
    { memberId, epoch, partitions: owned }: MemberIncarnation,
    assigned: readonly number[],
    { endpoint }: Coordinator,
  ): Promise<void> {
    const { client, world, group, topic, partitions } = this.options;
    const others = Array.from({ length: partitions }, (_, partition) => partition)
      .filter((partition) => !assigned.includes(partition))
      .map((partitionIndex) => ({ partitionIndex, committedOffset: 0, committedMetadata: '' }));
    if (others.length === 0 || [...owned].some((partition) => !assigned.includes(partition))) return;
    const response = await client.call(endpoint, offsetCommit, 9, {
      groupId: group,
      memberId,
      generationIdOrMemberEpoch: epoch,
      topics: [{ name: topic, partitions: others }],
    });
    for (const { partitionIndex, errorCode } of response?.topics[0]?.partitions ?? []) {
      if (errorName(errorCode) === 'STALE_MEMBER_EPOCH') world.mark('a commit of a stale member epoch was rejected');
      if (errorCode !== 0) continue;
      const message = `${group}: ${memberId} committed partition ${partitionIndex} with the stale member epoch ${epoch}`;
      world.report('G2 former members commit nothing', message);
    }
  }

  /** Applies a new assignment. Revoking partitions takes a moment, during which the member still owns them. */
  async #applyAssignment(
    incarnation: MemberIncarnation,
    assigned: readonly { readonly partitions: readonly number[] }[],
  ): Promise<void> {
    const partitions = new Set(assigned.flatMap((ofTopic) => ofTopic.partitions));
    if ([...incarnation.partitions].some((partition) => !partitions.has(partition)))
      await this.options.client.pause(REVOKE_MS);
    this.#setOwned(incarnation, partitions);
  }

  /** Sets the owned partitions to `retained` and revokes the others. */
  #setOwned(incarnation: MemberIncarnation, retained: ReadonlySet<number>): void {
    const gone = [...incarnation.partitions].filter((partition) => !retained.has(partition));
    for (const partition of gone) this.options.owners.revoked(incarnation.memberId, partition);
    incarnation.hasChanges ||= gone.length > 0 || retained.size > incarnation.partitions.size;
    incarnation.partitions = retained;
  }

  async #commit({ memberId, epoch }: MemberIncarnation, partition: number): Promise<void> {
    const { client, world, owners, commits, group, topic, nextOffset } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return;
    const requestedMs = world.time.nowMs();
    const offset = nextOffset(partition);
    const committed = { partitionIndex: partition, committedOffset: offset, committedMetadata: '' };
    const response = await client.call(coordinator.endpoint, offsetCommit, 9, {
      groupId: group,
      memberId,
      generationIdOrMemberEpoch: epoch,
      topics: [{ name: topic, partitions: [committed] }],
    });
    const error = response?.topics[0]?.partitions[0]?.errorCode;
    if (error === 0) {
      owners.committed(memberId, partition, requestedMs);
      commits.committed(`${group}-${partition}`, offset, coordinator.nodeId);
    } else commits.uncertain(`${group}-${partition}`, offset);
  }
}
