import type { LogEntry, ProducerIdentity, TransactionEnd } from '@milena/coordinator';
import {
  CoordinatorLog,
  createCoordinatorState,
  type Coordinator,
  type CoordinatorLogOptions,
  type LogPosition,
} from '@milena/coordinator-runtime';
import {
  decodeCoordinatorRecord,
  encodeCoordinatorRecord,
  GroupsImage,
  type CoordinatorRecord,
} from '@milena/group-metadata';
import {
  GroupCoordinator,
  type GroupEvent,
  type GroupSettings,
  type Moment,
  type RequestedWrite,
  type Respond,
} from '@milena/groups';
import type { ErrorName } from '@milena/model';
import { DeadlineTimer, type Platform } from '@milena/platform';
import { TransactionGuard, type Partition } from '@milena/replica-manager';
import type { ReplicatedState } from '@milena/replicated-state';
import { refuseMarker, type OfferedMarker } from '@milena/replication';
import type { ConsumerSurroundings } from './consumer-surroundings';
import { newMemberId } from './member-id';

/** What the coordinators of a broker have in common. */
export interface CoordinatorParts {
  readonly platform: Platform;
  readonly settings: GroupSettings;
  readonly surroundings: ConsumerSurroundings;
  /** `offsets.commit.timeout.ms` */
  readonly commitTimeoutMs: number;
  /** Appends to a partition if this broker leads it in the epoch. */
  readonly append: (
    partition: Partition,
    ...appended: Parameters<CoordinatorLogOptions['append']>
  ) => ReturnType<CoordinatorLogOptions['append']>;
  readonly count: (event: GroupEvent, amount: number) => void;
}

/** A way to ask the coordinator something that it may answer later. */
export type Ask<Response> = (groups: GroupCoordinator, now: Moment, respond: Respond<Response>) => void;

/** The coordinator of one partition, at work: the groups, what is kept of them, and the timer of their deadlines. */
export class ActiveCoordinator implements Coordinator<GroupsImage> {
  readonly groups: GroupCoordinator;
  readonly #log: CoordinatorLog;
  readonly #kept: ReplicatedState<GroupsImage, CoordinatorRecord, LogEntry, LogEntry>;
  readonly #timer: DeadlineTimer;

  constructor(
    private readonly parts: CoordinatorParts,
    private readonly partition: Partition,
    /** Everything that was committed before this broker's epoch. */
    image: GroupsImage,
  ) {
    const { platform, settings, append, count } = parts;
    const { clock, logger, random, timers } = platform;
    this.#log = new CoordinatorLog({ clock, append: (epoch, batches) => append(partition, epoch, batches) });
    this.#kept = createCoordinatorState({
      ...{ name: 'group-coordinator', empty: GroupsImage.empty, image, log: this.#log, timers },
      replay: (before, records) => before.replay(records),
      encode: encodeCoordinatorRecord,
      decode: decodeCoordinatorRecord,
    });
    this.groups = new GroupCoordinator({
      settings,
      consumerTimes: (groupId) => parts.surroundings.times(groupId),
      shareSettings: (groupId) => parts.surroundings.shareSettings(groupId),
      streamsTimes: (groupId) => parts.surroundings.streamsTimes(groupId),
      topics: () => parts.surroundings.topics(),
      logger,
      image: () => this.#kept.latest,
      newMemberId: (prefix) => newMemberId(prefix, random),
      outputs: { write: (write) => this.#write(write), count },
    });
    this.#timer = new DeadlineTimer({
      clock,
      timers,
      nextMs: () => this.groups.nextDeadlineMs,
      onDue: () => this.groups.advance(this.#now()),
    });
  }

  /** What can no longer be lost. */
  get committed(): GroupsImage {
    return this.#kept.committed;
  }

  get committedUpTo(): LogPosition | undefined {
    return this.#log.committedUpTo;
  }

  /** Begins to lead. */
  start(leaderEpoch: number): void {
    this.#kept.onLeader(leaderEpoch);
    this.groups.load(this.#now());
    this.#timer.schedule();
  }

  /** Goes on leading, in a higher epoch: members and whoever waits notice nothing. */
  continueIn(leaderEpoch: number): void {
    this.#kept.onNextEpoch(leaderEpoch);
  }

  /** Asks; the answer may take until the next generation of a group. */
  ask<Response>(question: Ask<Response>): Promise<Response> {
    return new Promise((resolve) => {
      question(this.groups, this.#now(), resolve);
      this.#timer.schedule();
    });
  }

  /** The high watermark moved. */
  highWatermarkMoved(): void {
    for (const batch of this.#log.takeCommitted(this.partition.highWatermark)) this.#kept.onCommitted(batch);
  }

  /** What stands between a producer and offsets in a transaction that nobody will end. */
  guard(producer: ProducerIdentity): TransactionGuard {
    return new TransactionGuard(this.partition, producer);
  }

  /** Ends a transaction in which offsets were committed; answers once its marker is committed. */
  async endTransaction(end: Omit<TransactionEnd, 'type'> & OfferedMarker, timeoutMs: number): Promise<ErrorName> {
    const accepted = refuseMarker(this.partition.log.producer(end.producerId), end);
    if (!accepted.ok) return accepted.error.code;
    const { producerId, producerEpoch, outcome, coordinatorEpoch } = end;
    const record = { type: 'TransactionEnd', producerId, producerEpoch, outcome, coordinatorEpoch } as const;
    const decision = { records: [record], respond: () => undefined };
    const written = this.#kept.submit(() => decision, { operation: 'transaction end', timeoutMs });
    this.highWatermarkMoved();
    const ended = await written;
    return ended.ok ? 'NONE' : ended.error.code;
  }

  topicsDeleted(topics: readonly string[]): void {
    this.groups.topicsDeleted(topics, this.#now());
    this.#timer.schedule();
  }

  /** Ends: whoever waits is told to look for the next coordinator. */
  close(): void {
    this.#timer.close();
    this.groups.close(this.#now());
    this.#kept.onResigned();
  }

  #write({ operation, records, settled }: RequestedWrite): void {
    const timeoutMs = this.parts.commitTimeoutMs;
    const written = this.#kept.submit(() => ({ records, respond: () => undefined }), { operation, timeoutMs });
    void written.then((outcome) => {
      settled(outcome.ok ? undefined : outcome.error.code, this.#now());
      this.#timer.schedule();
    });
    // Without followers the high watermark has moved inside the append, before the state knew of its batch.
    this.highWatermarkMoved();
  }

  #now(): Moment {
    const { clock } = this.parts.platform;
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }
}
