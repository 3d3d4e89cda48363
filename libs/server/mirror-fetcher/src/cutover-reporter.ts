import type { MetadataImage, MirrorTopic } from '@milena/metadata';
import { addOffset, minOffset, NO_OFFSET, type Offset, type Uuid } from '@milena/model';
import { BackgroundTask, type TaskPlatform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { MirrorReporter } from './mirror-reporter';
import { mirroredEnd } from './mirrored-end';

const CHECK_INTERVAL_MS = 250;

export interface CutoverReporterOptions {
  readonly platform: TaskPlatform;
  readonly reporter: MirrorReporter;
  readonly partition: (topicId: Uuid, index: number) => Partition | undefined;
}

/**
 * Reports where the partitions that this broker leads were cut over. A promotion or a failover can record only an
 * estimate, because leaders go on appending until they apply it, and some may not have responded.
 */
export class CutoverReporter {
  /** The topics that may have a partition with an estimate, which this broker may come to lead. */
  readonly #topicIds = new Set<Uuid>();
  readonly #task: BackgroundTask;
  /** The partitions whose transaction index is being read. A stalled disk must not pile up reads. */
  readonly #reading = new Set<Partition>();
  #image: MetadataImage | undefined;

  constructor(private readonly options: CutoverReporterOptions) {
    this.#task = new BackgroundTask(options.platform, { name: 'mirror-cutover-report', run: () => this.#report() });
  }

  apply(changedTopicIds: Iterable<Uuid>, image: MetadataImage): void {
    this.#image = image;
    for (const id of changedTopicIds)
      if (image.mirrorTopic(id)?.firstWritableEpoch !== undefined) this.#topicIds.add(id);
    if (this.#topicIds.size > 0) this.#task.trigger(CHECK_INTERVAL_MS);
  }

  close(): void {
    this.#task.close();
  }

  #report(): void {
    for (const id of this.#topicIds) if (!this.#reportTopic(id)) this.#topicIds.delete(id);
    if (this.#topicIds.size > 0) this.#task.trigger(CHECK_INTERVAL_MS);
  }

  /** Returns whether the topic still has an estimate. A report that fails is thus repeated. */
  #reportTopic(topicId: Uuid): boolean {
    const topic = this.#image?.mirrorTopic(topicId);
    if (this.#image === undefined || topic === undefined) return false;
    let hasEstimate = false;
    for (const [index, { cutover }] of this.#image.mirrorPartitions(topicId)) {
      if (cutover?.mirrorStableOffset !== NO_OFFSET) continue;
      hasEstimate = true;
      const partition = this.options.partition(topicId, index);
      if (partition !== undefined && !this.#reading.has(partition)) void this.#reportPartition(partition, topic);
    }
    return hasEstimate;
  }

  async #reportPartition(partition: Partition, topic: MirrorTopic): Promise<void> {
    const { topicId, topicPartition, leader } = partition;
    this.#reading.add(partition);
    const offsets = await cutoverOffsets(partition, topic);
    this.#reading.delete(partition);
    if (offsets === undefined || this.#task.isClosed) return;
    const { leaderEpoch } = leader;
    // eslint-disable-next-line house/unchecked-result -- the next check repeats a report that has failed
    void this.options.reporter.report({ topicId, topicPartition, leaderEpoch }, { kind: 'cutover', ...offsets });
  }
}

/** Undefined until the leader has committed all mirrored records. Until then, the next leader may have fewer. */
async function cutoverOffsets(
  partition: Partition,
  topic: MirrorTopic,
): Promise<{ stableOffset: Offset; endOffset: Offset } | undefined> {
  const { log, leaderState, highWatermark } = partition;
  if (leaderState === undefined || log.unusable !== undefined) return undefined;
  // Until a repair has ended, the log may not know all its transactions.
  if (log.integrity.hasStaleState) return undefined;
  const endOffset = mirroredEnd(log, topic);
  if (highWatermark < endOffset) return undefined;
  // Before the read, which may miss a transaction that is aborted while it runs.
  const firstOffsets = log.mirroredTransactions().map(({ currentTxnFirstOffset }) => currentTxnFirstOffset);
  if (endOffset < log.logEndOffset) {
    const aborted = await log.abortedTransactionsAsync(endOffset, addOffset(endOffset, 1));
    if (!aborted.ok) return undefined;
    firstOffsets.push(...aborted.value.map(({ firstOffset }) => firstOffset));
  }
  return { stableOffset: firstOffsets.reduce((lowest, each) => minOffset(lowest, each), endOffset), endOffset };
}
