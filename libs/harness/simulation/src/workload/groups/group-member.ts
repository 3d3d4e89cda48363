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
  hasNews: boolean;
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
    return { memberId, epoch: 0, partitions: new Set(), hasNews: true };
  }

  async #heartbeat(life: MemberIncarnation): Promise<void> {
    const { client, world, group: groupId, topic } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return;
    const topicId = client.topicId(topic);
    if (topicId === undefined) return client.refresh([topic]);
    const { memberId, epoch: memberEpoch, hasNews } = life;
    const topicPartitions = life.partitions.size === 0 ? [] : [{ topicId, partitions: [...life.partitions] }];
    const everything = { rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS, subscribedTopicNames: [topic], topicPartitions };
    const askedMs = world.time.nowMs();
    life.hasNews = false;
    const answer = await client.call(coordinator.endpoint, consumerGroupHeartbeat, 1, {
      ...{ groupId, memberId, memberEpoch },
      ...(hasNews ? everything : {}),
    });
    if (life !== this.#incarnation) return;
    const error = answer === undefined ? undefined : errorName(answer.errorCode);
    const assigned = answer?.assignment?.topicPartitions[0]?.partitions;
    world.logger.debug('heartbeat response', {
      host: memberId,
      memberEpoch,
      error,
      epoch: answer?.memberEpoch,
      assigned,
    });
    if (answer !== undefined && error === 'NONE') {
      if (hasNews && answer.assignment !== null && memberEpoch > 0 && answer.memberEpoch > memberEpoch) {
        void this.#commitAsZombie(life, assigned ?? [], coordinator);
      }
      return this.#handleHeartbeatResponse(life, answer, { coordinator, askedMs });
    }
    life.hasNews = true;
    if (error !== undefined && FENCED.has(error)) {
      this.#setOwned(life, new Set());
      life.epoch = 0;
    } else this.#lookup.forget();
  }

  async #handleHeartbeatResponse(
    life: MemberIncarnation,
    { memberEpoch, assignment }: ResponseOf<typeof consumerGroupHeartbeat>,
    { coordinator, askedMs }: { readonly coordinator: Coordinator; readonly askedMs: number },
  ): Promise<void> {
    const { world, owners, commits, group, isCoordinator } = this.options;
    const isTrue = isCoordinator(coordinator.nodeId);
    if (memberEpoch < life.epoch && isTrue) {
      world.report('G8 epochs grow', `${life.memberId} goes from epoch ${life.epoch} to ${memberEpoch}`);
    }
    life.epoch = memberEpoch;
    if (assignment !== null) await this.#applyAssignment(life, assignment.topicPartitions);
    if (life !== this.#incarnation) return;
    if (!isTrue) return;
    for (const partition of life.partitions) {
      if (owners.has(life.memberId, partition, askedMs + GROUP_SESSION_MS)) commits.takenOver(`${group}-${partition}`);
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
      ...{ groupId: group, memberId, generationIdOrMemberEpoch: epoch },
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
    life: MemberIncarnation,
    assigned: readonly { readonly partitions: readonly number[] }[],
  ): Promise<void> {
    const partitions = new Set(assigned.flatMap((ofTopic) => ofTopic.partitions));
    if ([...life.partitions].some((partition) => !partitions.has(partition)))
      await this.options.client.pause(REVOKE_MS);
    this.#setOwned(life, partitions);
  }

  /** Sets the owned partitions to `kept` and revokes the others. */
  #setOwned(life: MemberIncarnation, kept: ReadonlySet<number>): void {
    const gone = [...life.partitions].filter((partition) => !kept.has(partition));
    for (const partition of gone) this.options.owners.revoked(life.memberId, partition);
    life.hasNews ||= gone.length > 0 || kept.size > life.partitions.size;
    life.partitions = kept;
  }

  async #commit({ memberId, epoch }: MemberIncarnation, partition: number): Promise<void> {
    const { client, world, owners, commits, group, topic, nextOffset } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return;
    const askedMs = world.time.nowMs();
    const offset = nextOffset(partition);
    const committed = { partitionIndex: partition, committedOffset: offset, committedMetadata: '' };
    const answer = await client.call(coordinator.endpoint, offsetCommit, 9, {
      ...{ groupId: group, memberId, generationIdOrMemberEpoch: epoch },
      topics: [{ name: topic, partitions: [committed] }],
    });
    const error = answer?.topics[0]?.partitions[0]?.errorCode;
    if (error === 0) {
      owners.committed(memberId, partition, askedMs);
      commits.committed(`${group}-${partition}`, offset, coordinator.nodeId);
    } else commits.uncertain(`${group}-${partition}`, offset);
  }
}
