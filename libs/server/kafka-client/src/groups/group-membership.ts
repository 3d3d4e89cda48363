import { MalformedInput } from '@milena/bytes';
import {
  consumerAssignment,
  consumerSubscription,
  heartbeat,
  joinGroup,
  leaveGroup,
  offsetCommit,
  offsetFetch,
  syncGroup,
  type ResponseOf,
} from '@milena/kafka-protocol';
import { errorName, failure, success, topicPartitionName, type Result, type TopicPartition } from '@milena/model';
import { byTopic } from '../by-topic';
import { whileListening } from '../cancellation';
import type { BrokerConnection } from '../cluster/broker-connection';
import type { KafkaClient } from '../kafka-client';
import { responseResult, type ResponseError } from '../response-result';
import { assignRoundRobin } from './assign-round-robin';

const PROTOCOL = { protocolType: 'consumer', protocolName: 'roundrobin' };
const REBALANCE_TIMEOUT_MS = 30_000;
/** JoinGroup waits for the slowest member, and the Java consumer's rebalance timeout is five minutes. */
const JOIN = { timeoutMs: 305_000 };
/** The last versions of OffsetCommit and OffsetFetch that identify topics by name. */
const BY_NAME = { versionMax: 9 };

export interface GroupOptions {
  readonly groupId: string;
  readonly topics: readonly string[];
  /** Time without a heartbeat after which the coordinator removes the member. */
  readonly sessionTimeoutMs: number;
}

/** A partition, and the offset of the next record to consume. */
export type Position = TopicPartition & { readonly offset: number };

/** The requests of one member of a group with the classic protocol. Each is retried until its signal aborts. */
export class GroupMembership {
  #memberId = '';
  #generationId = -1;
  /** The partition counts from which this member, as the group leader, computed the current assignment. */
  #assignedCounts = new Map<string, number>();

  constructor(
    private readonly client: KafkaClient,
    private readonly options: GroupOptions,
  ) {}

  /** Joins the next generation of the group, and returns the partitions that are assigned to this member. */
  async join(signal: AbortSignal): Promise<Result<readonly TopicPartition[]>> {
    const { groupId, topics, sessionTimeoutMs } = this.options;
    const joined = await this.#callAndWait(signal, async (coordinator) => {
      const response = await coordinator.request(
        joinGroup,
        {
          groupId,
          memberId: this.#memberId,
          sessionTimeoutMs,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          protocolType: PROTOCOL.protocolType,
          protocols: [{ name: PROTOCOL.protocolName, metadata: consumerSubscription.encode(0, { topics }) }],
        },
        JOIN,
      );
      if (response.ok && ['NONE', 'MEMBER_ID_REQUIRED'].includes(errorName(response.value.errorCode)))
        this.#memberId = response.value.memberId;
      return response;
    });
    if (!joined.ok) return joined;
    this.#generationId = joined.value.generationId;
    // Only the group leader is sent the members.
    const assignments = await this.#assign(joined.value.members, signal);
    if (!assignments.ok) return assignments;
    const body = { ...this.#identity, ...PROTOCOL, assignments: assignments.value };
    const synced = await this.#callAndWait(signal, (coordinator) => coordinator.request(syncGroup, body, JOIN));
    return synced.ok ? assignedPartitions(synced.value.assignment) : synced;
  }

  /** Sends a heartbeat. Fails with REBALANCE_IN_PROGRESS, too, if the assignment lacks new partitions. */
  async heartbeat(signal: AbortSignal): Promise<Result<unknown>> {
    for (const [topic, count] of this.#assignedCounts) {
      if (this.client.metadata.cachedPartitionCount(topic) > count)
        return failure('REBALANCE_IN_PROGRESS', `topic ${topic} has new partitions`);
    }
    return this.#call(signal, (coordinator) => coordinator.request(heartbeat, this.#identity));
  }

  /** Returns the committed offsets by partition name. It waits for offsets that are pending in a transaction. */
  async committed(partitions: readonly TopicPartition[], signal: AbortSignal): Promise<Result<Map<string, number>>> {
    const { groupId } = this.options;
    const topics = byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: partitionIndexes }) => ({
      name,
      partitionIndexes,
    }));
    const body = { groupId, topics, groups: [{ groupId, topics }], requireStable: true };
    const fetched = await this.#call(signal, async (coordinator) => {
      const response = await coordinator.request(offsetFetch, body, BY_NAME);
      if (!response.ok) return response;
      const group = response.value.groups[0] ?? response.value;
      return success({ topics: group.topics, errorCode: group.errorCode || firstErrorCode(group.topics) });
    });
    if (!fetched.ok) return fetched;
    const offsets = new Map<string, number>();
    for (const { name: topic, partitions: parts } of fetched.value.topics) {
      for (const { partitionIndex: partition, committedOffset } of parts)
        if (committedOffset >= 0) offsets.set(topicPartitionName({ topic, partition }), Number(committedOffset));
    }
    return success(offsets);
  }

  /** Commits offsets in the current generation. The coordinator rejects them if the group has moved on. */
  commit(positions: readonly Position[], signal: AbortSignal): Promise<Result<unknown>> {
    const topics = byTopic(positions, ({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: '',
    }));
    const body = { ...this.#identity, generationIdOrMemberEpoch: this.#generationId, topics };
    return this.#call(signal, async (coordinator) => {
      const response = await coordinator.request(offsetCommit, body, BY_NAME);
      return response.ok ? success({ errorCode: firstErrorCode(response.value.topics) }) : response;
    });
  }

  /** Leaves the group, so that it need not wait for the session to expire. */
  async leave(signal: AbortSignal): Promise<void> {
    const { groupId, memberId } = this.#identity;
    if (memberId === '') return;
    const body = { groupId, memberId, members: [{ memberId }] };
    const left = await this.#call(signal, (coordinator) => coordinator.request(leaveGroup, body));
    if (left.ok) this.#memberId = '';
  }

  get #identity() {
    return { groupId: this.options.groupId, memberId: this.#memberId, generationId: this.#generationId };
  }

  async #assign(members: ResponseOf<typeof joinGroup>['members'], signal: AbortSignal) {
    const { client } = this;
    const subscribers = members.map(({ memberId, metadata }) => ({
      memberId,
      topics: decoded(() => consumerSubscription.decode(metadata).topics) ?? [],
    }));
    const topics = [...new Set(subscribers.flatMap((subscriber) => subscriber.topics))];
    // A topic of another member may be missing or unauthorized. It gets no assignment until its partitions are known.
    const lookUp = async () => {
      const counts = await Promise.all(topics.map((topic) => client.metadata.partitionCount(topic)));
      return counts.find((count) => !count.ok && count.error.code === 'BROKER_NOT_AVAILABLE') ?? success(0);
    };
    const found = await client.retry(lookUp, { signal });
    if (!found.ok) return found;
    this.#assignedCounts = new Map(topics.map((topic) => [topic, client.metadata.cachedPartitionCount(topic)]));
    return success(
      assignRoundRobin(subscribers, this.#assignedCounts).map(({ memberId, partitions }) => {
        const assigned = byTopic(partitions, ({ partition }) => partition);
        const assignedPartitions = assigned.map((each) => ({ topic: each.name, partitions: each.partitions }));
        return { memberId, assignment: consumerAssignment.encode(0, { assignedPartitions }) };
      }),
    );
  }

  /** As `#call`, for a request that waits for other members. An abort frees the connection for the next request. */
  #callAndWait<Response extends ResponseError>(
    signal: AbortSignal,
    send: (coordinator: BrokerConnection) => Promise<Result<Response>>,
  ): Promise<Result<Response>> {
    return this.#call(signal, (coordinator) =>
      whileListening(
        signal,
        () => coordinator.close(),
        () => send(coordinator),
      ),
    );
  }

  async #call<Response extends ResponseError>(
    signal: AbortSignal,
    send: (coordinator: BrokerConnection) => Promise<Result<Response>>,
  ): Promise<Result<Response>> {
    const result = await this.client.callCoordinator(
      this.options.groupId,
      async ({ endpoint }) => {
        const response = await this.client.withBroker(endpoint, 'group', send);
        return response.ok ? responseResult(response.value) : response;
      },
      { signal },
    );
    // The member id survives everything else, so that the group never waits for a former id of this member.
    if (!result.ok && result.error.code === 'UNKNOWN_MEMBER_ID') this.#memberId = '';
    return result;
  }
}

function firstErrorCode(topics: readonly { readonly partitions: readonly ResponseError[] }[]): number {
  return topics.flatMap(({ partitions }) => partitions).find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0;
}

function assignedPartitions(assignment: Buffer): Result<readonly TopicPartition[]> {
  const topics = assignment.length === 0 ? [] : decoded(() => consumerAssignment.decode(assignment).assignedPartitions);
  if (topics === undefined)
    return failure('INCONSISTENT_GROUP_PROTOCOL', 'the group leader sent an invalid assignment');
  return success(topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))));
}

/** Returns what `decode` returns, or undefined if the bytes, which another member has encoded, are malformed. */
function decoded<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
