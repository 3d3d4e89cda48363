import type { mirrorFetcherRpcs } from '@milena/cluster-protocol';
import type { MirrorCheckpoint, MirrorTopic } from '@milena/metadata';
import { MirrorLag, type FetchPosition, type TombstoneKnowledge } from '@milena/mirror';
import { topicPartitionName, type Endpoint, type Result, type Uuid } from '@milena/model';
import type { MirrorBlocker, MirrorLeader } from '@milena/replica-manager';
import type { FetcherContext } from './fetcher-context';

/** Time beyond the wait of a fetch for which a response counts as the current state of the source. */
const FRESH_MS = 2_000;

const BLOCKER_TEXTS: Partial<Record<MirrorBlocker, string>> = {
  'under-min-isr': "the mirror's ISR is smaller than min.insync.replicas",
  'disk-full': "the disk of the mirror's leader is full",
};

/** One partition in a DescribeMirrorPartitions response. */
export type MirrorPartitionStatus = ReturnType<
  typeof mirrorFetcherRpcs.describeMirrorPartitions.decodeResponse
>['partitions'][number];

/** The leader of a source partition. Every lookup makes a new object, so work for an earlier one is recognizable. */
export interface SourceLeader {
  readonly endpoint: Endpoint;
  readonly epoch: number;
}

/** The offsets from `position` to `endOffset`, the source's high watermark, for which the source returns no batch. */
interface CompactedTail {
  readonly position: FetchPosition;
  readonly endOffset: number;
  /** An empty batch with the last of these offsets and its leader epoch, such as a newer Kafka retains. */
  readonly batch: Buffer;
  /** The source's `delete.retention.ms` after the fetch that returned no batch. */
  readonly retentionMs: Result<number>;
}

/** What the leader of a mirror partition knows about its source partition, for one leader epoch. */
export class MirroredPartition {
  readonly topic: string;
  readonly partition: number;
  /** `topic-partition`. */
  readonly name: string;
  readonly linkId: Uuid;
  readonly sourceTopicId: Uuid;
  /** Undefined while the partition is paused or stopped, or waits for a lookup. */
  source: SourceLeader | undefined;
  /** Whether the last response of `source` accepted the log as a prefix of its own. */
  isConfirmed = false;
  /** Set while the fetcher searches for the end of the common prefix with `source`. */
  probe: FetchPosition | undefined;
  /** Why the source's offsets must be listed before the next fetch. */
  lookup: 'start-timestamp' | 'out-of-range' | 'compacted-tail' | undefined;
  /** What the lookup `compacted-tail` checks. */
  tail: CompactedTail | undefined;
  /** Whether the log is known to begin at the link's start timestamp. */
  hasStart = false;
  /** The partition is not fetched before this monotonic time. */
  heldUntilMs = 0;
  sourceStartOffset = -1;
  sourceEndOffset = -1;
  /** Why the last attempt failed; empty if it succeeded. */
  error = '';
  /** The number of consecutive failed attempts. */
  failures = 0;
  /** The partition's checkpoint in the metadata. */
  checkpoint: MirrorCheckpoint | undefined;
  /** The monotonic time at which a new checkpoint was last considered. */
  checkpointCheckedMs = -Infinity;
  readonly #lag = new MirrorLag();
  readonly #beganMs: number;
  #confirmedMs: number | undefined;
  /** When the log was last seen without records, to which no tombstone can apply. */
  #emptyMs = -Infinity;

  constructor(
    readonly leader: MirrorLeader,
    private readonly mirror: MirrorTopic,
    private readonly context: Pick<FetcherContext, 'platform' | 'settings'>,
  ) {
    this.topic = leader.topicPartition.topic;
    this.partition = leader.topicPartition.partition;
    this.name = topicPartitionName(leader.topicPartition);
    this.linkId = mirror.linkId;
    this.sourceTopicId = mirror.sourceTopicId;
    this.#beganMs = context.platform.clock.monotonicMs();
  }

  get position(): FetchPosition {
    return this.probe ?? { offset: this.leader.logEndOffset, epoch: this.leader.lastEpoch };
  }

  /** Sets the source's leader, and discards the work in progress with the previous one. */
  setSource(source: SourceLeader | undefined): void {
    this.source = source;
    this.isConfirmed = false;
    this.probe = undefined;
    this.lookup = undefined;
    this.heldUntilMs = 0;
  }

  /** Records that a fetch has found the log to be a prefix of the source's, which ends at `sourceEndOffset`. */
  confirmed({ sentMs, receivedMs }: { readonly sentMs: number; readonly receivedMs: number }): void {
    this.#confirmedMs = sentMs;
    this.#lag.observe({ source: this.sourceEndOffset, mirror: this.leader.highWatermark }, receivedMs);
    // The attempt has not succeeded while it waits for the controller.
    if (this.heldUntilMs === Infinity) return;
    this.error = '';
    this.failures = 0;
  }

  /** Call it before every append, because it also notes that the log is still empty. */
  tombstoneKnowledge(): TombstoneKnowledge {
    const { clock } = this.context.platform;
    const { logStartOffset, logEndOffset, highWatermark, partition } = this.leader;
    const nowMs = clock.monotonicMs();
    if (logStartOffset >= logEndOffset) this.#emptyMs = nowMs;
    const ageMs = nowMs - Math.max(this.#emptyMs, this.#lag.caughtUpAtMs(highWatermark) ?? -Infinity);
    return {
      createdAtMs: this.mirror.createdAtMs,
      checkpoint: this.checkpoint,
      completeAtMs: Math.floor(clock.wallMs() - ageMs),
      logEndOffset,
      isCompacted: partition.settings.isCompacted,
      deleteRetentionMs: partition.settings.compaction.deleteRetentionMs,
    };
  }

  status(): MirrorPartitionStatus {
    const { topicId, leaderEpoch, logStartOffset, highWatermark, lastStableOffset, logEndOffset, blocker } =
      this.leader;
    const nowMs = this.context.platform.clock.monotonicMs();
    return {
      topicId,
      partition: this.partition,
      leaderEpoch,
      logStartOffset,
      highWatermark,
      lastStableOffset,
      logEndOffset,
      sourceStartOffset: this.sourceStartOffset,
      sourceEndOffset: this.sourceEndOffset,
      confirmedAgeMs: this.#confirmedMs === undefined ? -1 : Math.ceil(nowMs - this.#confirmedMs),
      lagMs: Math.ceil(this.#lagMs(nowMs)),
      error: (blocker && BLOCKER_TEXTS[blocker]) ?? this.error,
    };
  }

  #lagMs(nowMs: number): number {
    const { highWatermark } = this.leader;
    const caughtUpAtMs = this.#lag.caughtUpAtMs(highWatermark);
    if (caughtUpAtMs === undefined) return Math.max(nowMs - this.#beganMs, this.#lastRecordAgeMs());
    const lagMs = nowMs - caughtUpAtMs;
    const isFresh = this.isConfirmed && lagMs <= this.context.settings.waitMs + FRESH_MS;
    return isFresh && highWatermark >= this.sourceEndOffset ? 0 : lagMs;
  }

  /** A new leader has no measurement. Its lag must not begin at 0, because the source may have been down for hours. */
  #lastRecordAgeMs(): number {
    const { maxTimestamp } = this.leader;
    return this.context.platform.clock.wallMs() - (maxTimestamp < 0 ? this.mirror.changedAtMs : maxTimestamp);
  }
}
