import type { MissingRecords, PartitionLog } from '@milena/log-store';
import { minOffset, NO_EPOCH, NO_NODE, ZERO_OFFSET, type Offset, type Result } from '@milena/model';
import { highWatermarkAfterTruncation, type LeaderState } from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { AcknowledgedEnd } from './acknowledged-end';
import type { CurrentLeader } from './current-leader';
import type { Isolation } from './isolation';
import { NewProducers } from './new-producers';
import { onDisk } from './on-disk';
import type { PartitionOptions } from './partition-options';
import type { PartitionRole } from './partition-role';
import type { TopicSettings } from './topic-settings';
import { UnreadableBytes } from './unreadable-bytes';

/** The partition that a `LocalReplica` belongs to. */
export interface ReplicaOwner {
  readonly asLeader: { acknowledgedEndMoved(): void };
  diskFailed(error: unknown): void;
}

/** The state that the leader role and the follower role of a partition share: its log and the offsets in it. */
export class LocalReplica<Partition extends ReplicaOwner> {
  readonly newProducers: NewProducers;
  role: PartitionRole = { kind: 'follower' };
  leader: CurrentLeader = { leaderId: NO_NODE, leaderEpoch: NO_EPOCH };
  settings: TopicSettings;
  missingRecords: MissingRecords | undefined;
  /** The high watermark while this broker is not the leader. A leader's high watermark is in its `LeaderState`. */
  followerHighWatermark: Offset;
  #directory: BrokerDirectory;
  #log: PartitionLog;
  #acknowledged: AcknowledgedEnd;
  /** The last stable offset that delayed fetches were last notified of. */
  #stableEnd: Offset = ZERO_OFFSET;
  /** The end of the stable closed segments that `RemoteLogs.onDue` was last called for. */
  #uploadableEnd: Offset = ZERO_OFFSET;
  readonly #unreadable: Readonly<Record<Isolation, UnreadableBytes>> = {
    uncommitted: new UnreadableBytes(),
    committed: new UnreadableBytes(),
  };

  constructor(
    readonly partition: Partition,
    readonly options: PartitionOptions<Partition>,
  ) {
    const { log } = options;
    this.newProducers = new NewProducers(options);
    this.settings = options.settings;
    this.missingRecords = options.missingRecords;
    this.followerHighWatermark = highWatermarkAfterTruncation(options.highWatermark, log);
    this.#directory = options.directory;
    this.#log = log;
    this.#acknowledged = this.#watchLog();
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
    return this.role.kind === 'leader' ? this.role.state : undefined;
  }

  get highWatermark(): Offset {
    return this.leaderState?.highWatermark ?? this.followerHighWatermark;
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
    this.#acknowledged.close();
    this.#directory = directory;
    this.#log = log;
    this.#acknowledged = this.#watchLog();
  }

  #watchLog(): AcknowledgedEnd {
    const { log, partition } = this;
    const { diskSpace } = this.#directory;
    log.remoteReader = this.options.remoteReader;
    log.onCorruption = ({ offset }) => this.options.events.onCorruption(partition, offset);
    // No request sees the failure of a background fsync. The log operation that may be in progress must end first.
    log.onFailed = (error) => void Promise.resolve().then(() => log === this.#log && partition.diskFailed(error));
    return new AcknowledgedEnd(
      log,
      this.settings.flushMessages,
      () => partition.asLeader.acknowledgedEndMoved(),
      (error) => partition.diskFailed(error),
      (error) => {
        diskSpace.markFull(error);
        return diskSpace.afterNextCheck();
      },
    );
  }

  /** Runs a log operation, handles a disk failure, and returns it to the caller as KAFKA_STORAGE_ERROR. */
  onLog<T>(work: () => Result<T>): Result<T> {
    const outcome = onDisk(work, (error) => this.partition.diskFailed(error));
    if (this.#log.failure !== undefined) this.partition.diskFailed(this.#log.failure);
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

  makeLeader(state: LeaderState): void {
    this.role = { kind: 'leader', state };
    this.#stableEnd = this.readableEnd('committed');
  }

  makeFollower(): void {
    this.followerHighWatermark = this.highWatermark;
    this.role = { kind: 'follower' };
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
  }

  /** Notifies the delayed fetches of consumers. */
  highWatermarkAdvanced(): void {
    this.#becameReadable('uncommitted', this.highWatermark);
    // This also makes the log drop the completed transactions below the high watermark.
    const stableEnd = this.readableEnd('committed');
    if (stableEnd > this.#stableEnd) this.#becameReadable('committed', stableEnd);
    this.#stableEnd = stableEnd;
    this.options.events.onCommitted(this.partition);
    if (this.settings.tiering === undefined || this.role.kind !== 'leader') return;
    const uploadableEnd = this.#log.tiering.closedEnd(stableEnd);
    if (uploadableEnd !== this.#uploadableEnd) this.tieringIsDue();
    this.#uploadableEnd = uploadableEnd;
  }

  /** Notifies tiered storage if this broker leads the partition, and the partition is tiered or has just been. */
  tieringIsDue(): void {
    const isTiered = this.settings.tiering !== undefined || this.#log.isTiered;
    if (isTiered && this.role.kind === 'leader') this.options.remoteLogs?.onDue(this.partition);
  }

  #becameReadable(isolation: Isolation, end: Offset): void {
    // Report at least 1 byte: records appended by previous leaders are not counted, but must also wake delayed fetches.
    const bytes = Math.max(1, this.#unreadable[isolation].readable(end));
    this.options.events.onReadable(this.partition, isolation, bytes);
  }
}
