import { ReplicatedCoordinator, type CoordinatorDependencies } from '@milena/coordinator-runtime';
import {
  decodeCoordinatorRecord,
  encodeCoordinatorRecord,
  GroupsImage,
  type CoordinatorRecord,
} from '@milena/group-metadata';
import {
  fetchOffsets,
  GroupCoordinator,
  type FetchOffsetsRequest,
  type FetchOffsetsResponse,
  type GroupEvent,
  type GroupSettings,
  type Moment,
  type RequestedWrite,
  type Respond,
} from '@milena/groups';
import { groupWriteError, type ErrorName, type ProducerIdentity, type TransactionEnd } from '@milena/model';
import { DeadlineTimer } from '@milena/platform';
import { TransactionGuard, type Partition } from '@milena/replica-manager';
import { validateMarker, type TransactionMarker } from '@milena/replication';
import { groupChangeOf } from './group-change';
import type { GroupEnvironment } from './group-environment';
import { newMemberId } from './member-id';
import { RebalanceTraces } from './rebalance-traces';

/** The dependencies that all group coordinators of a broker share. */
export interface CoordinatorParts extends CoordinatorDependencies {
  readonly settings: GroupSettings;
  readonly environment: GroupEnvironment;
  /** `offsets.commit.timeout.ms` */
  readonly commitTimeoutMs: number;
  readonly count: (event: GroupEvent, amount: number) => void;
}

/** An operation on a group coordinator, which may call `respond` later. */
export type GroupOperation<Response> = (groups: GroupCoordinator, now: Moment, respond: Respond<Response>) => void;

/**
 * The active group coordinator of one partition. Connects a `GroupCoordinator` to its replicated state and its timer.
 */
export class ActiveCoordinator extends ReplicatedCoordinator<GroupsImage, CoordinatorRecord> {
  readonly groups: GroupCoordinator;
  readonly #timer: DeadlineTimer;
  /** Undefined if tracing is off. */
  readonly #traces: RebalanceTraces | undefined;

  constructor(
    private readonly parts: CoordinatorParts,
    partition: Partition,
    /** The state committed before this broker's leader epoch. */
    image: GroupsImage,
  ) {
    super(parts, partition, {
      empty: GroupsImage.empty,
      image,
      encode: encodeCoordinatorRecord,
      decode: decodeCoordinatorRecord,
    });
    const { platform, settings, count } = parts;
    const { clock, logger, random, timers } = platform;
    const traces = platform.tracer.isOn ? new RebalanceTraces(platform) : undefined;
    this.#traces = traces;
    this.groups = new GroupCoordinator({
      settings,
      consumerTimes: (groupId) => parts.environment.times(groupId),
      shareSettings: (groupId) => parts.environment.shareSettings(groupId),
      streamsTimes: (groupId) => parts.environment.streamsTimes(groupId),
      topics: () => parts.environment.topics(),
      logger,
      image: () => this.state.latest,
      newMemberId: (prefix) => newMemberId(prefix, random),
      outputs: {
        write: (write) => this.#write(write),
        count,
        onRebalanceStep: traces && ((step) => traces.onStep(step)),
      },
    });
    this.#timer = new DeadlineTimer({
      clock,
      timers,
      nextMs: () => this.groups.nextDeadlineMs,
      onDue: () => this.groups.advance(this.#now()),
    });
  }

  /** The groups with all appended writes, committed or not. The next operation is decided on them. */
  get latest(): GroupsImage {
    return this.state.latest;
  }

  /** Starts coordinating in the given leader epoch. */
  override start(leaderEpoch: number): void {
    super.start(leaderEpoch);
    this.groups.load(this.#now());
    this.#timer.schedule();
  }

  /** Runs an operation on the coordinator. The response may take until a group's next generation is formed. */
  execute<Response>(request: GroupOperation<Response>): Promise<Response> {
    return new Promise((resolve) => {
      request(this.groups, this.#now(), resolve);
      this.#timer.schedule();
    });
  }

  /**
   * Handles OffsetFetch. With `requireStable`, the response reflects all writes so far and waits until they are
   * committed, as in Kafka. A deposed coordinator with an uncommitted write therefore fails. One without such a write
   * still returns stale offsets, in Kafka too.
   */
  async fetchOffsets(request: FetchOffsetsRequest): Promise<FetchOffsetsResponse> {
    const fetchFrom = (image: GroupsImage) =>
      fetchOffsets(image, request, (partition, committed) =>
        this.parts.environment.rewoundOffset(partition, committed),
      );
    if (request.requireStable !== true) return fetchFrom(this.committed);
    const fetched = await this.state.submit((latest) => ({ records: [], respond: () => fetchFrom(latest) }), {
      operation: 'offset fetch',
      timeoutMs: this.parts.commitTimeoutMs,
      startTrace: undefined,
    });
    if (fetched.ok) return fetched.value;
    // Old clients retry OffsetFetch after NOT_COORDINATOR, but not after the usual error for a timeout (KAFKA-17267).
    const { code } = fetched.error;
    return { error: code === 'REQUEST_TIMED_OUT' ? 'NOT_COORDINATOR' : groupWriteError(code), topics: [] };
  }

  /** Returns the guard that keeps a producer from committing offsets in a transaction that would never be ended. */
  guard(producer: ProducerIdentity): TransactionGuard {
    return new TransactionGuard(this.partition, producer);
  }

  /** Writes the marker of a transaction that committed offsets. Resolves once the marker is committed. */
  async endTransaction(end: Omit<TransactionEnd, 'type'> & TransactionMarker, timeoutMs: number): Promise<ErrorName> {
    const accepted = validateMarker(this.partition.log.producer(end.producerId), end);
    if (!accepted.ok) return accepted.error.code;
    const { producerId, producerEpoch, outcome, coordinatorEpoch } = end;
    const record = { type: 'TransactionEnd', producerId, producerEpoch, outcome, coordinatorEpoch } as const;
    const decision = { records: [record], respond: () => undefined };
    const written = this.state.submit(() => decision, {
      operation: 'transaction end',
      timeoutMs,
      startTrace: undefined,
    });
    this.highWatermarkMoved();
    const ended = await written;
    return ended.ok ? 'NONE' : ended.error.code;
  }

  topicsDeleted(topics: readonly string[]): void {
    this.groups.topicsDeleted(topics, this.#now());
    this.#timer.schedule();
  }

  /** Stops the coordinator and fails pending requests with NOT_COORDINATOR. */
  override close(): void {
    this.#timer.close();
    this.groups.close(this.#now());
    this.#traces?.close();
    super.close();
  }

  #write({ operation, records, settled }: RequestedWrite): void {
    const timeoutMs = this.parts.commitTimeoutMs;
    const before = this.state.latest;
    const written = this.state.submit(() => ({ records, respond: () => undefined }), {
      operation,
      timeoutMs,
      startTrace: undefined,
    });
    void written.then((outcome) => {
      settled(outcome.ok ? undefined : outcome.error.code, this.#now());
      this.#timer.schedule();
    });
    const change = this.#traces && groupChangeOf(records, { before, after: this.state.latest });
    if (change !== undefined) this.#traces?.onWrite(change, written);
    // Without followers, the high watermark advanced inside the append, before the state had registered the batch.
    this.highWatermarkMoved();
  }

  #now(): Moment {
    const { clock } = this.parts.platform;
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }
}
