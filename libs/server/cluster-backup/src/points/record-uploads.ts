import { MalformedInput } from '@milena/bytes';
import type { Plain } from '@milena/cluster-protocol';
import { emptyImage, storeGeneration, type MetadataImage } from '@milena/metadata';
import { emptyRemoteLog, exponentialBackoffMs, failure, success, type Offset, type Result } from '@milena/model';
import { ConcurrencyLimiter, TimeSlicer } from '@milena/platform';
import type { UploadRecordsRequest, UploadRecordsResponse } from '@milena/proto/broker/broker_backup';
import { pointRank, type CompactedBackup, type PartitionBackup } from '@milena/recovery-points';
import type { Partition } from '@milena/replica-manager';
import type { BackupContext } from '../backup-context';
import type { BackupMetrics } from '../backup/backup-metrics';
import { decodePartitionBackup, encodePartitionBackup } from '../format/partition-entries';
import { uploadCompacted } from './upload-compacted';

/** Each holds a backup segment in memory, up to three times. */
const CONCURRENT_UPLOADS = 8;
const BACKOFF = { initialMs: 500, maxMs: 30_000 };
const KEY_CHECK = 'key check';

type Request = Plain<UploadRecordsRequest>;
/** The backup of a partition, or what it waits for. */
type Progress = PartitionBackup | string;

/** The work of one leader for one round of a recovery point. */
interface Upload {
  readonly leaderEpoch: number;
  readonly log: Partition['log'];
  /** The log end offset when the round reached this leader. */
  readonly endOffset: Offset;
  /** These describe a compacted partition. `notBeforeMs` is on the monotonic clock, and Infinity during an attempt. */
  progress: Progress;
  failures: number;
  notBeforeMs: number;
}

/** Returns what proves to another broker that both have the same `remote.log.backup.encryption.key`. */
export async function keyCheckOf({ cipher }: BackupContext): Promise<Uint8Array> {
  return (await cipher?.seal(new Uint8Array(), KEY_CHECK)) ?? new Uint8Array();
}

/** Uploads the records that the partitions led by this broker have when a recovery point requests them (decision 99). */
export class RecordUploads {
  /** The image that the replicas have applied. */
  image: MetadataImage = emptyImage;
  #current = { sequence: 0, round: 0 };
  readonly #uploads = new Map<Partition, Upload>();
  readonly #limiter = new ConcurrencyLimiter(() => CONCURRENT_UPLOADS);

  constructor(
    private readonly context: BackupContext,
    private readonly metrics: BackupMetrics,
  ) {}

  /** Handles UploadRecords. It starts or retries the uploads, and waits for none. */
  async advance(request: Request): Promise<Result<Plain<UploadRecordsResponse>>> {
    const { cipher, config, platform } = this.context;
    const { sequence, round, keyCheck } = request;
    const hasSameKey =
      cipher === undefined ? keyCheck.length === 0 : (await cipher.open(keyCheck, KEY_CHECK)) !== undefined;
    if (!hasSameKey)
      return failure('INVALID_CONFIG', `Broker ${config.nodeId} has another remote.log.backup.encryption.key.`);
    const partitions: Plain<UploadRecordsResponse>['partitions'][number][] = [];
    const slicer = new TimeSlicer(platform);
    for (const wanted of request.partitions) {
      // Only a broker that still leads after the round has begun is sure to have every record from before.
      const points = this.image.remoteStorage?.recoveryPoints;
      if (points?.begun !== sequence || points.round !== round)
        return failure('STALE_CONTROLLER_EPOCH', `Broker ${config.nodeId} has metadata of another recovery point.`);
      this.#enter(sequence, round);
      const progress = this.#advance(wanted);
      const isDone = typeof progress !== 'string';
      partitions.push({
        backup: isDone ? encodePartitionBackup(progress) : new Uint8Array(),
        waitingFor: isDone ? '' : progress,
      });
      if (slicer.isDue()) await slicer.pause();
    }
    return success({ partitions });
  }

  /** Forgets the uploads of earlier rounds. */
  #enter(sequence: number, round: number): void {
    if (sequence === this.#current.sequence && round === this.#current.round) return;
    this.#current = { sequence, round };
    this.#uploads.clear();
  }

  #advance({ topicId, index, compacted, previous }: Request['partitions'][number]): Progress {
    const partition = this.context.replicas.hosted.byId(topicId, index);
    const leaderEpoch = partition?.leaderState?.leaderEpoch;
    if (
      partition === undefined ||
      leaderEpoch === undefined ||
      leaderEpoch !== this.image.partition(topicId, index)?.leaderEpoch
    )
      return 'Its leader is not ready.';
    let upload = this.#uploads.get(partition);
    if (upload === undefined || !this.#isCurrent(partition, upload)) {
      const { log, tiering } = partition;
      const endOffset = compacted ? log.logEndOffset : tiering.requestUpload();
      if (endOffset === undefined) return 'Its log is being repaired.';
      upload = { leaderEpoch, log, endOffset, progress: 'It is being uploaded.', failures: 0, notBeforeMs: -Infinity };
      this.#uploads.set(partition, upload);
    }
    if (!compacted && partition.tiering.uploadOffset >= upload.endOffset) return tieredBackup(partition);
    if (partition.readableEnd('uncommitted') < upload.endOffset) return 'Its last records are not replicated yet.';
    if (partition.readableEnd('committed') < upload.endOffset) return 'It has an open transaction.';
    return compacted ? this.#advanceCompacted(partition, upload, previous) : this.#advanceTiered(partition);
  }

  #isCurrent(partition: Partition, upload: Upload): boolean {
    const isSameLog = partition.leaderState?.leaderEpoch === upload.leaderEpoch && partition.log === upload.log;
    return isSameLog && this.#uploads.get(partition) === upload && !this.context.signal.aborted;
  }

  #advanceTiered({ tiering, topicPartition }: Partition): string {
    tiering.reportDue();
    const { lastError, reason = 'not tiered' } = this.context.remoteLogs.partitionStatus(topicPartition) ?? {};
    return lastError?.message ?? `The state of its upload is: ${reason}.`;
  }

  #advanceCompacted(partition: Partition, upload: Upload, previous: Uint8Array): Progress {
    const { ownership, platform } = this.context;
    if (typeof upload.progress !== 'string' || platform.clock.monotonicMs() < upload.notBeforeMs)
      return upload.progress;
    if (ownership.state !== 'owned')
      return ownership.lastError?.message ?? 'The owner of the object store is not verified.';
    const rank = pointRank({ generation: storeGeneration(this.image), sequence: this.#current.sequence });
    const isCurrent = (): boolean => this.#isCurrent(partition, upload);
    const task = { partition, rank, previous: decodePrevious(previous), isCurrent, metrics: this.metrics };
    upload.notBeforeMs = Infinity;
    this.#limiter.schedule(async () => {
      if (!isCurrent()) return;
      const outcome = await uploadCompacted(this.context, task);
      upload.progress = outcome.ok ? outcome.value : outcome.error.message;
      upload.notBeforeMs = platform.clock.monotonicMs() + exponentialBackoffMs(BACKOFF, upload.failures++);
    });
    return upload.progress;
  }
}

function tieredBackup({
  topicId,
  topicPartition: { partition },
  tiering: { committed },
  log,
}: Partition): PartitionBackup {
  const hasRecords = committed !== undefined && log.logStartOffset < committed.endOffset;
  const state = hasRecords ? committed : emptyRemoteLog(committed?.version ?? 0, log.logStartOffset);
  return { kind: 'tiered', topicId, partition, state };
}

/** Without a valid previous backup, the whole log is uploaded. */
function decodePrevious(bytes: Uint8Array): CompactedBackup | undefined {
  try {
    const backup = bytes.length === 0 ? undefined : decodePartitionBackup(bytes);
    return backup?.kind === 'compacted' ? backup : undefined;
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
