import { recordsOnly, ReplicatedCoordinator, type CoordinatorDependencies } from '@milena/coordinator-runtime';
import type { Result, Uuid } from '@milena/model';
import type { Partition } from '@milena/replica-manager';
import {
  decodeShareStateRecord,
  encodeShareStateRecord,
  ShareStatesImage,
  shareStateTombstone,
  snapshotsOf,
  type ShareStateDecision,
  type ShareStateContext,
  type ShareStateRecord,
} from '@milena/share-partitions';

/** Maximum records per batch, to stay below the broker's batch size limit. */
const BATCH_RECORDS_MAX = 500;
/** A log with no more records than this is not pruned. */
const LOG_RECORDS_MIN = 10_000;

/** The dependencies that all share coordinators of a broker have in common. */
export interface ShareStateParts extends CoordinatorDependencies {
  readonly updatesPerSnapshot: number;
  /** `share.coordinator.write.timeout.ms` */
  readonly writeTimeoutMs: number;
}

/** The active share coordinator of one `__share_group_state` partition. */
export class ActiveShareStates extends ReplicatedCoordinator<ShareStatesImage, ShareStateRecord> {
  #isPruning = false;

  constructor(
    private readonly parts: ShareStateParts,
    partition: Partition,
    image: ShareStatesImage,
  ) {
    super(parts, partition, {
      empty: ShareStatesImage.empty,
      image,
      encode: encodeShareStateRecord,
      decode: recordsOnly(decodeShareStateRecord),
    });
  }

  /** Runs a decision on the latest image, and resolves with its response once its records are committed. */
  decide<Response>(
    operation: string,
    decide: (image: ShareStatesImage, moment: ShareStateContext) => ShareStateDecision<Response>,
  ): Promise<Result<Response>> {
    const { platform, updatesPerSnapshot, writeTimeoutMs } = this.parts;
    const moment = { wallMs: platform.clock.wallMs(), updatesPerSnapshot };
    const outcome = this.state.submit(
      (image) => {
        const { records, response } = decide(image, moment);
        return { records, respond: () => response };
      },
      { operation, timeoutMs: writeTimeoutMs, startTrace: undefined },
    );
    // Without followers, the high watermark advanced inside the append, before the state had registered the batch.
    this.highWatermarkMoved();
    return outcome;
  }

  async topicsDeleted(topicIds: ReadonlySet<Uuid>): Promise<void> {
    const gone = [...this.committed.all()].filter(({ key }) => topicIds.has(key.topicId));
    await this.#writeAll(
      'states of deleted topics',
      gone.map(({ key }) => shareStateTombstone(key)),
    );
  }

  /** Once the log is much longer than the state it holds, snapshots every state and deletes the earlier records. */
  async prune(): Promise<void> {
    const { log } = this.partition;
    const recordsMax = Math.max(LOG_RECORDS_MIN, 2 * this.committed.size);
    if (this.#isPruning || log.logEndOffset - log.logStartOffset <= recordsMax) return;
    this.#isPruning = true;
    const end = log.logEndOffset;
    const isWritten = await this.#writeAll('snapshots of all states', snapshotsOf(this.state.latest, this.#wallMs()));
    this.#isPruning = false;
    if (!isWritten || this.partition.leaderState === undefined) return;
    const pruned = this.partition.deleteRecordsBefore(end);
    if (!pruned.ok) this.#warn('failed to prune share state log', pruned.error.message);
  }

  async #writeAll(operation: string, records: readonly ShareStateRecord[]): Promise<boolean> {
    const writes: Promise<Result<void>>[] = [];
    for (let from = 0; from < records.length; from += BATCH_RECORDS_MAX) {
      const batch = records.slice(from, from + BATCH_RECORDS_MAX);
      writes.push(this.decide(operation, () => ({ records: batch, response: undefined })));
    }
    const failed = (await Promise.all(writes)).find(({ ok }) => !ok);
    if (failed?.ok === false) this.#warn(`failed to write ${operation}`, failed.error.message);
    return failed === undefined;
  }

  #wallMs(): number {
    return this.parts.platform.clock.wallMs();
  }

  #warn(message: string, error: string): void {
    this.parts.platform.logger.warn(message, { ...this.partition.topicPartition, error });
  }
}
