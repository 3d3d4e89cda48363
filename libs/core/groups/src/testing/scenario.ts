import {
  decodeCoordinatorRecord,
  encodeCoordinatorRecord,
  GroupsImage,
  type CoordinatorRecord,
  type Partitions,
} from '@milena/group-metadata';
import { consumerSubscription } from '@milena/kafka-protocol';
import { producerId, type ErrorName } from '@milena/model';
import { silentLogger } from '@milena/platform';
import type { ConsumerHeartbeatRequest } from '../consumer-groups/consumer-heartbeat';
import { describeConsumerGroup } from '../consumer-groups/describe-consumer-group';
import { GroupCoordinator } from '../group-coordinator';
import type { GroupSettings } from '../group-settings';
import { listGroups } from '../list-groups';
import type { JoinGroupRequest, SyncGroupRequest } from '../membership-requests';
import type { Moment } from '../moment';
import { fetchOffsets } from '../offsets/fetch-offsets';
import type { RequestedWrite } from '../outbox';
import type { ShareHeartbeatRequest } from '../share-groups/share-heartbeat';
import { shownConsumerGroup, shownHeartbeat } from './shown-consumers';
import {
  CONSUMER_GROUPS,
  CONSUMER_TIMES,
  SHARE_SETTINGS,
  STREAMS_GROUPS,
  STREAMS_TIMES,
  topicId,
  topicsView,
} from './fixtures';
import { shownStreamsGroup } from './shown-streams';
import { StreamsThreads } from './streams-threads';
import { shownAssignment, shownJoin, shownRecord, shownSync } from './shown';

/** Start of the wall clock, chosen to be easy to distinguish from the monotonic clock. */
const WALL_START_MS = 1_000_000;

const SETTINGS: GroupSettings = {
  initialRebalanceDelayMs: 0,
  sessionTimeoutMinMs: 6_000,
  sessionTimeoutMaxMs: 1_800_000,
  membersMax: 1_000,
  offsetMetadataMax: 20,
  offsetsRetentionMs: 7 * 86_400_000,
  retentionCheckMs: 600_000,
  consumerGroups: CONSUMER_GROUPS,
  streamsGroups: STREAMS_GROUPS,
};

/** A test client's member id and generation. */
interface Client {
  memberId: string;
  generationId: number;
}

/**
 * A test fixture of one group coordinator and named clients. Records are committed at once unless held. Responses and
 * records are logged as lines of text.
 */
export class Scenario {
  readonly lines: string[] = [];
  isHolding = false;
  /** The sum of all jumps of the wall clock. */
  wallJumpMs = 0;
  consumerTimes = CONSUMER_TIMES;
  streamsTimes = STREAMS_TIMES;
  #settings: GroupSettings;
  readonly #clients = new Map<string, Client>();
  readonly #consumers = new Map<string, { epoch: number; assigned: Partitions }>();
  readonly threads = new StreamsThreads((line) => this.lines.push(line));
  #topics = topicsView(new Map(), 0);
  #coordinator: GroupCoordinator;
  #latest = GroupsImage.empty;
  #committed = GroupsImage.empty;
  #held: { readonly write: RequestedWrite; readonly image: GroupsImage }[] = [];
  #unsettled: (() => void)[] = [];
  #memberIds = 0;
  #nowMs = 0;

  constructor(settings: Partial<GroupSettings> = {}) {
    this.#settings = { ...SETTINGS, ...settings };
    this.#coordinator = this.#begin();
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  client(name: string): Client {
    const client = this.#clients.get(name) ?? { memberId: '', generationId: -1 };
    this.#clients.set(name, client);
    return client;
  }

  /** Replaces the cluster's topics. */
  setTopics(counts: ReadonlyMap<string, number>): void {
    this.#topics = topicsView(counts, this.#topics.version + 1);
  }

  /** Returns the last epoch and assignment that a KIP-848 member received. Its member id is its name. */
  consumer(name: string): { epoch: number; assigned: Partitions } {
    const consumer = this.#consumers.get(name) ?? { epoch: 0, assigned: new Map() };
    this.#consumers.set(name, consumer);
    return consumer;
  }

  consume(name: string, request: Partial<ConsumerHeartbeatRequest> & { readonly groupId: string }): void {
    const consumer = this.consumer(name);
    const full = { memberId: name, memberEpoch: consumer.epoch, clientId: name, clientHost: `/${name}`, ...request };
    this.#coordinator.consumerHeartbeat({ mayDescribe: undefined, ...full }, this.#now(), (response) => {
      if (response.error === 'NONE') consumer.epoch = Math.max(0, response.memberEpoch);
      if (response.assigned !== undefined) consumer.assigned = response.assigned;
      this.lines.push(`${name}: ${shownHeartbeat(response)}`);
    });
    this.#settle();
  }

  share(name: string, request: Partial<ShareHeartbeatRequest> & { readonly groupId: string }): void {
    const sharer = this.consumer(name);
    const full = { memberId: name, memberEpoch: sharer.epoch, clientId: name, clientHost: `/${name}`, ...request };
    this.#coordinator.shareHeartbeat(full, this.#now(), (response) => {
      if (response.error === 'NONE') sharer.epoch = Math.max(0, response.memberEpoch);
      this.lines.push(`${name}: ${shownHeartbeat(response)}`);
    });
    this.#settle();
  }

  /** Reports that the share coordinator has initialized these partitions. */
  shareStatesInitialized(
    groupId: string,
    topics: readonly { readonly topic: string; readonly partitions: number[] }[],
  ): void {
    const partitions = new Map<string, Set<number>>();
    for (const {
      topic,
      partitions: [partition = 0],
    } of topics) {
      partitions.set(topicId(topic), (partitions.get(topicId(topic)) ?? new Set()).add(partition));
    }
    this.#coordinator.shareStatesInitialized(groupId, partitions, this.#now(), (error) => this.lines.push(error));
    this.#settle();
  }

  /** Sends a StreamsGroupHeartbeat for a stream thread. */
  stream(name: string, text: Parameters<StreamsThreads['beat']>[2]): void {
    this.threads.beat({ coordinator: this.#coordinator, now: this.#now() }, name, text);
    this.#settle();
  }

  describeStreams(groupId: string): void {
    this.lines.push(...shownStreamsGroup(this.#coordinator.describeStreamsGroup(groupId, this.#committed)));
  }

  describeConsumers(groupId: string): void {
    const { assignors } = this.#settings.consumerGroups;
    this.lines.push(...shownConsumerGroup(describeConsumerGroup(this.#committed, groupId, assignors)));
  }

  join(
    name: string,
    request: Partial<JoinGroupRequest> & { readonly groupId: string; readonly topics: string[] },
  ): void {
    const client = this.client(name);
    const { topics, ...rest } = request;
    const metadata = consumerSubscription.encode(0, { topics });
    const full: JoinGroupRequest = {
      memberId: client.memberId,
      clientId: name,
      clientHost: `/${name}`,
      protocolType: 'consumer',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 60_000,
      requiresKnownMemberId: false,
      supportsSkippingAssignment: true,
      ...rest,
      protocols: rest.protocols?.map((protocol) =>
        protocol.metadata.length > 0 ? protocol : { ...protocol, metadata },
      ) ?? [{ name: 'range', metadata }],
    };
    this.#coordinator.joinGroup(full, this.#now(), (response) => {
      if (response.memberId !== '') client.memberId = response.memberId;
      if (response.error === 'NONE') client.generationId = response.generationId;
      if (response.error === 'UNKNOWN_MEMBER_ID') client.memberId = '';
      this.lines.push(`${name}: ${shownJoin(response)}`);
    });
    this.#settle();
  }

  sync(name: string, request: SyncGroupRequest): void {
    this.#coordinator.syncGroup(request, this.#now(), (response) => {
      this.lines.push(`${name}: ${shownSync(response)}`);
    });
    this.#settle();
  }

  heartbeat(name: string, request: Parameters<GroupCoordinator['heartbeat']>[0]): void {
    this.#coordinator.heartbeat(request, this.#now(), ({ error }) => this.lines.push(`${name}: ${error}`));
    this.#settle();
  }

  leave(request: Parameters<GroupCoordinator['leaveGroup']>[0]): void {
    this.#coordinator.leaveGroup(request, this.#now(), ({ error, members }) => {
      const outcomes = members.map((member) => `${member.memberId || member.groupInstanceId} ${member.error}`);
      this.lines.push(`left: ${error === 'NONE' ? outcomes.join(', ') : error}`);
    });
    this.#settle();
  }

  commit(name: string, request: Parameters<GroupCoordinator['commitOffsets']>[0]): void {
    this.#coordinator.commitOffsets(request, this.#now(), ({ topics }) => {
      this.lines.push(`${name}: committed ${shownOutcomes(topics)}`);
    });
    this.#settle();
  }

  /** Appends the marker that commits or aborts the transaction of a producer. */
  endTransaction(producer: number, outcome: 'commit' | 'abort'): void {
    const identity = { producerId: producerId(producer), producerEpoch: 0 };
    const marker = { type: 'TransactionEnd', ...identity, outcome, coordinatorEpoch: 0 } as const;
    this.#append({ operation: 'transaction marker', records: [marker], settled: () => undefined });
    this.#settle();
  }

  deleteOffsets(request: Parameters<GroupCoordinator['deleteOffsets']>[0]): void {
    this.#coordinator.deleteOffsets(request, this.#now(), ({ error, topics }) => {
      this.lines.push(`deleted: ${error === 'NONE' ? shownOutcomes(topics) : error}`);
    });
    this.#settle();
  }

  deleteGroup(groupId: string): void {
    this.#coordinator.deleteGroup(groupId, this.#now(), ({ error }) => this.lines.push(`deleted: ${error}`));
    this.#settle();
  }

  topicsDeleted(topics: readonly string[]): void {
    this.#coordinator.topicsDeleted(topics, this.#now());
    this.#settle();
  }

  fetch(request: Parameters<typeof fetchOffsets>[1]): void {
    const { topics } = fetchOffsets(this.#committed, request);
    const offsets = topics.flatMap(({ topic, partitions }) =>
      partitions.map(({ partition, offset }) => `${topic}-${partition}=${offset}`),
    );
    this.lines.push(`fetched ${offsets.join(' ') || 'nothing'}`);
  }

  describe(groupId: string): void {
    const { state, protocolType, protocol, members } = this.#coordinator.describeGroup(groupId);
    const shown = members.map(({ memberId, groupInstanceId, assignment }) =>
      [memberId, groupInstanceId, shownAssignment(assignment)]
        .filter((part) => part !== undefined && part !== '')
        .join(' '),
    );
    this.lines.push([state, protocolType, protocol, `[${shown.join(', ')}]`].filter((part) => part !== '').join(' '));
  }

  list(states: readonly string[], types: readonly string[]): void {
    for (const group of listGroups(this.#coordinator.groups, this.#committed, { states, types })) {
      this.lines.push([group.groupId, group.state, group.protocolType].filter((part) => part !== '').join(' '));
    }
  }

  /** Advances time, firing each deadline on the way. */
  wait(ms: number): void {
    const end = this.#nowMs + ms;
    for (;;) {
      const next = this.#coordinator.nextDeadlineMs;
      if (next === undefined || next > end) break;
      this.#advance(Math.max(next, this.#nowMs));
    }
    this.#advance(end);
  }

  /** Commits the held writes, or fails them with `error`. */
  release(error?: ErrorName): void {
    this.isHolding = false;
    for (const { write, image } of this.#held.splice(0)) {
      if (error === undefined) this.#committed = image;
      this.#unsettled.push(() => write.settled(error, this.#now()));
    }
    if (error !== undefined) this.#latest = this.#committed;
    this.#settle();
  }

  /** Fails the coordinator over, losing uncommitted writes. The new one loads the log, with any changed settings. */
  failover(settings: Partial<GroupSettings>): void {
    this.#settings = { ...this.#settings, ...settings };
    this.#coordinator.close(this.#now());
    for (const { write } of this.#held.splice(0)) write.settled('NOT_COORDINATOR', this.#now());
    this.isHolding = false;
    this.#latest = this.#committed;
    this.#coordinator = this.#begin();
    this.#settle();
  }

  #advance(toMs: number): void {
    this.#nowMs = toMs;
    const before = this.lines.length;
    this.#coordinator.advance(this.#now());
    this.#settle();
    if (this.lines.length > before) this.lines.splice(before, 0, `at ${toMs}:`);
  }

  #begin(): GroupCoordinator {
    const coordinator = new GroupCoordinator({
      settings: this.#settings,
      consumerTimes: () => this.consumerTimes,
      shareSettings: () => SHARE_SETTINGS,
      streamsTimes: () => this.streamsTimes,
      topics: () => this.#topics,
      logger: silentLogger,
      image: () => this.#latest,
      newMemberId: (prefix) => `${prefix}-${(this.#memberIds += 1)}`,
      outputs: { write: (write) => this.#append(write), count: () => undefined, onRebalanceStep: undefined },
    });
    coordinator.load(this.#now());
    return coordinator;
  }

  #append(write: RequestedWrite): void {
    const records = write.records.map(roundTrip);
    this.#latest = this.#latest.replay(records);
    this.lines.push(...records.map(shownRecord));
    this.#held.push({ write, image: this.#latest });
  }

  #settle(): void {
    do {
      if (!this.isHolding) {
        for (const { write, image } of this.#held.splice(0)) {
          this.#committed = image;
          this.#unsettled.push(() => write.settled(undefined, this.#now()));
        }
      }
      for (const settle of this.#unsettled.splice(0)) settle();
    } while (this.#unsettled.length > 0 || (this.#held.length > 0 && !this.isHolding));
  }

  #now(): Moment {
    return { monotonicMs: this.#nowMs, wallMs: WALL_START_MS + this.wallJumpMs + this.#nowMs };
  }
}

/** Encodes and decodes a record, as the log does. Markers and producer ids belong to the batch, so they bypass the codec. */
function roundTrip(record: CoordinatorRecord): CoordinatorRecord {
  if (record.type === 'TransactionEnd') return record;
  const decoded = decodeCoordinatorRecord(encodeCoordinatorRecord(record));
  const transaction = record.type === 'OffsetCommit' ? record.transaction : undefined;
  return decoded.type === 'OffsetCommit' && transaction !== undefined ? { ...decoded, transaction } : decoded;
}

function shownOutcomes(
  topics: readonly { topic: string; partitions: readonly { partition: number; error: ErrorName }[] }[],
): string {
  return topics
    .flatMap(({ topic, partitions }) => partitions.map(({ partition, error }) => `${topic}-${partition} ${error}`))
    .join(', ');
}
