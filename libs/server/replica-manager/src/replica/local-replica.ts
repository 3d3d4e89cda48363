import type { MissingRecords, PartitionLog } from '@milena/log-store';
import { minOffset, ZERO_OFFSET, type Offset, type Result } from '@milena/model';
import {
  highWatermarkAfterTruncation,
  initialReplicaState,
  type CurrentLeader,
  type LeaderState,
  type ReplicaRole,
  type ReplicaState,
} from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { AcknowledgedEnd } from './acknowledged-end';
import type { Isolation } from './isolation';
import { NewProducers } from './new-producers';
import { onDisk } from './on-disk';
import type { PartitionEvents } from './partition-events';
import type { ReplicaOptions } from './replica-options';
import type { TopicSettings } from './topic-settings';
import { UnreadableBytes } from './unreadable-bytes';

/** Callbacks from a replica to the partition that owns it. */
interface ReplicaEvents extends PartitionEvents {
  /** A write or an fsync has advanced the offset up to which the replica may acknowledge its log. */
  onSynced(): void;
  /** A write or an fsync has failed, perhaps only because the disk is full. */
  onDiskError(error: unknown): void;
}

/** The state that the leader role and the follower role of a partition share: its log and the offsets in it. */
export class LocalReplica {
  readonly newProducers: NewProducers;
  /** What `nextReplicaState` has last returned. Only `Partition` assigns it. */
  state: ReplicaState;
  settings: TopicSettings;
  missingRecords: MissingRecords | undefined;
  /** The high watermark while this broker is not the leader. A leader's high watermark is in its `LeaderState`. */
  followerHighWatermark: Offset;
  #leaderState: LeaderState | undefined;
  #directory: BrokerDirectory;
  #log: PartitionLog;
  #acknowledged: AcknowledgedEnd;
  /** The last stable offset that delayed fetches were last notified of. */
  #stableEnd: Offset = ZERO_OFFSET;
  readonly #unreadable: Readonly<Record<Isolation, UnreadableBytes>> = {
    uncommitted: new UnreadableBytes(),
    committed: new UnreadableBytes(),
  };

  constructor(
    readonly options: ReplicaOptions,
    readonly events: ReplicaEvents,
  ) {
    const { log } = options;
    this.newProducers = new NewProducers(options);
    this.state = initialReplicaState(options.nodeId);
    this.settings = options.settings;
    this.missingRecords = options.missingRecords;
    this.followerHighWatermark = highWatermarkAfterTruncation(options.highWatermark, log);
    this.#directory = options.directory;
    this.#log = log;
    this.#acknowledged = this.#watchLog();
  }

  get role(): ReplicaRole {
    return this.state.role;
  }

  get leader(): CurrentLeader {
    return this.state.leader;
  }

  get directory(): BrokerDirectory {
    return this.#directory;
  }

  get log(): PartitionLog {
    return this.#log;
  }

  get acknowledged(): AcknowledgedEnd {
    return this.#acknowledged;
  }

  get leaderState(): LeaderState | undefined {
    return this.#leaderState;
  }

  get highWatermark(): Offset {
    return this.#leaderState?.highWatermark ?? this.followerHighWatermark;
  }

  /** The bytes that this process has appended above the high watermark. */
  get unreplicatedBytes(): number {
    return this.#unreadable.uncommitted.total;
  }

  readableEnd(isolation: Isolation): Offset {
    const committed = minOffset(this.highWatermark, this.#log.logEndOffset);
    return isolation === 'uncommitted' ? committed : this.#log.lastStableOffset(committed);
  }

  /** Replaces the log. The caller must then call `acknowledged.appended()`, as after the constructor. */
  switchLog(directory: BrokerDirectory, log: PartitionLog): void {
    const former = this.#acknowledged;
    former.close();
    this.#directory = directory;
    this.#log = log;
    this.#acknowledged = this.#watchLog();
    this.#acknowledged.inherit(former);
  }

  #watchLog(): AcknowledgedEnd {
    const { log, events } = this;
    const { diskSpace } = this.#directory;
    log.remoteReader = this.options.remoteReader;
    log.onCorruption = ({ offset }) => events.onCorruption(offset);
    // No request sees the failure of a background fsync. The log operation that may be in progress must end first.
    log.onFailed = (error) => void Promise.resolve().then(() => log === this.#log && events.onDiskError(error));
    const acknowledged = new AcknowledgedEnd(
      log,
      this.settings.flushMessages,
      () => events.onSynced(),
      (error) => events.onDiskError(error),
      (error) => {
        diskSpace.markFull(error);
        return diskSpace.afterNextCheck();
      },
    );
    log.onWritten = () => acknowledged.written();
    return acknowledged;
  }

  /** Runs a log operation, handles a disk failure, and returns it to the caller as KAFKA_STORAGE_ERROR. */
  onLog<T>(work: () => Result<T>): Result<T> {
    const outcome = onDisk(work, (error) => this.events.onDiskError(error));
    if (this.#log.failure !== undefined) this.events.onDiskError(this.#log.failure);
    return outcome;
  }

  appended(bytes: number): void {
    const { logEndOffset } = this.#log;
    this.#unreadable.uncommitted.appended(logEndOffset, bytes);
    this.#unreadable.committed.appended(logEndOffset, bytes);
    this.#acknowledged.appended();
  }

  truncated(): void {
    this.followerHighWatermark = highWatermarkAfterTruncation(this.followerHighWatermark, this.#log);
    this.#stableEnd = minOffset(this.#stableEnd, this.followerHighWatermark);
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
    this.#acknowledged.truncated();
  }

  beginLeadership(state: LeaderState): void {
    this.#leaderState = state;
    this.#stableEnd = this.readableEnd('committed');
  }

  endLeadership(): void {
    this.followerHighWatermark = this.highWatermark;
    this.#leaderState = undefined;
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
  }

  /** Raises the high watermark of a follower to `committedEnd`. Does nothing on a leader. */
  raiseHighWatermark(committedEnd: Offset): void {
    if (this.#leaderState !== undefined || this.followerHighWatermark >= committedEnd) return;
    this.followerHighWatermark = committedEnd;
    this.highWatermarkAdvanced();
  }

  /** Notifies the delayed fetches of consumers. */
  highWatermarkAdvanced(): void {
    this.#becameReadable('uncommitted', this.highWatermark);
    // This also makes the log drop the completed transactions below the high watermark.
    const stableEnd = this.readableEnd('committed');
    if (stableEnd > this.#stableEnd) this.#becameReadable('committed', stableEnd);
    this.#stableEnd = stableEnd;
    this.events.onCommitted();
  }

  #becameReadable(isolation: Isolation, end: Offset): void {
    // Report at least 1 byte: records appended by previous leaders are not counted, but must also wake delayed fetches.
    const bytes = Math.max(1, this.#unreadable[isolation].readable(end));
    this.events.onReadable(isolation, bytes);
  }
}
