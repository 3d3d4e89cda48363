import type { Plain } from '@milena/cluster-protocol';
import { PartitionClient, recordsOf, type KafkaClient } from '@milena/kafka-client';
import { isReadOnlyMirror, type MirrorTopic } from '@milena/metadata';
import { pairBatches, PartitionComparison, type BatchPair, type FetchedRange } from '@milena/mirror';
import { failure, NO_EPOCH, offset, success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type {
  VerifyMirrorPartitionRequest,
  VerifyMirrorPartitionResponse,
} from '@milena/proto/broker/mirror_verification';
import { batchesOf, type BatchView } from '@milena/record-batch';
import { readCommittedBatches, type Partition, type ReplicaManager } from '@milena/replica-manager';
import type { LinkContext } from './link-context';
import { mirroredEnd } from './mirrored-end';

const READ_BYTES = 1024 * 1024;
/** Time after which a call responds with what it has compared. */
const STEP_MS = 2_000;

export type VerifyRequest = Plain<VerifyMirrorPartitionRequest>;
export type VerifyResponse = Plain<VerifyMirrorPartitionResponse>;

/** What the verification of one partition uses. */
interface Verification {
  readonly link: LinkContext;
  readonly topic: MirrorTopic;
  readonly partition: Partition;
  readonly replicas: Pick<ReplicaManager, 'fetch'>;
}

/** Compares what one fetch from the source returns with the local log. The fetch counts towards the link's rate limit. */
export async function verifyPartition(
  verification: Verification,
  request: VerifyRequest,
): Promise<Result<VerifyResponse>> {
  const { link, topic, partition } = verification;
  if (partition.catchUpOffset !== undefined)
    return failure('OFFSET_NOT_AVAILABLE', "The new leader's high watermark is not current yet.");
  const endOffset =
    request.endOffset < 0 ? Math.min(mirroredEnd(partition.log, topic), partition.highWatermark) : request.endOffset;
  const step = new VerificationStep(verification, { ...request, endOffset });
  return link.context.sources.use(link.link, (client) => step.run(client));
}

interface SourceRange extends FetchedRange {
  readonly startOffset: number;
  readonly sourceStartOffset: number;
  readonly sourceEndOffset: number;
}

class VerificationStep {
  readonly #partition: Partition;
  readonly #platform: LinkContext['context']['platform'];
  readonly #comparison: PartitionComparison;
  readonly #slicer: TimeSlicer;

  constructor(
    private readonly verification: Verification,
    private readonly request: VerifyRequest,
  ) {
    const { partition, link } = verification;
    this.#partition = partition;
    this.#platform = link.context.platform;
    const { isCompacted } = partition.settings;
    const mirrorCleanOffset = isCompacted ? partition.log.cleanOffset : 0;
    this.#comparison = new PartitionComparison({ isCompacted, mirrorCleanOffset, unresolved: request.unresolved });
    this.#slicer = new TimeSlicer(this.#platform);
  }

  async run(client: KafkaClient): Promise<Result<VerifyResponse>> {
    const { clock } = this.#platform;
    const { fromOffset, endOffset } = this.request;
    // Read before the source's log start, which the mirror follows.
    const { logStartOffset } = this.#partition.log;
    const source = await this.#fetchSource(new PartitionClient(client, this.#partition.topicPartition));
    if (!source.ok) return source;
    const { startOffset, sourceStartOffset, sourceEndOffset } = source.value;
    if (isReadOnlyMirror(this.verification.topic))
      this.#comparison.addSkipped(Math.max(fromOffset, sourceStartOffset), logStartOffset);
    const deadlineMs = clock.monotonicMs() + STEP_MS;
    let nextOffset = startOffset;
    // One fetch from a compacted source can span many reads of the mirror.
    while (nextOffset < Math.min(source.value.nextOffset, endOffset) && clock.monotonicMs() < deadlineMs) {
      const compared = await this.#compareFrom(nextOffset, source.value);
      if (!compared.ok) return compared;
      nextOffset = compared.value;
    }
    if (nextOffset >= endOffset) this.#comparison.finish();
    const { equalBatchCount, equalBytes, compactedBatchCount, differences, unresolved } = this.#comparison;
    const offsets = { startOffset, nextOffset, endOffset, sourceStartOffset, sourceEndOffset };
    return success({ ...offsets, equalBatchCount, equalBytes, compactedBatchCount, differences, unresolved });
  }

  async #fetchSource(source: PartitionClient): Promise<Result<SourceRange>> {
    const { fromOffset, endOffset } = this.request;
    const { link, topic } = this.verification;
    const leader = await source.client.metadata.uncachedLeader(source.partition);
    if (!leader.ok) source.invalidate();
    if (!leader.ok) return leader;
    if (leader.value.topicId !== topic.sourceTopicId)
      return failure('INCONSISTENT_TOPIC_ID', `Topic '${source.partition.topic}' was re-created at the source.`);
    const [start, end] = await Promise.all([source.logStartOffset(leader.value), source.highWatermark(leader.value)]);
    if (!start.ok) return start;
    if (!end.ok) return end;
    const startOffset = Math.min(Math.max(fromOffset, start.value, this.#partition.log.logStartOffset), endOffset);
    const offsets = { startOffset, sourceStartOffset: start.value, sourceEndOffset: end.value };
    if (startOffset >= Math.min(end.value, endOffset))
      return success({ ...offsets, batches: [], nextOffset: endOffset });
    const bytesMax = link.link.settings.rateLimitBytesPerSecond || Infinity;
    const fetched = await source.fetch(leader.value, { offset: startOffset, epoch: NO_EPOCH }, 0, bytesMax);
    if (!fetched.ok) return retriableIfOutOfRange(fetched);
    const { batches, nextOffset, highWatermark } = fetched.value;
    await link.throttle(
      batches.reduce((total, { bytes }) => total + bytes.length, 0),
      0,
    );
    // Without batches, compaction has removed everything up to the high watermark.
    return success({ ...offsets, batches, nextOffset: batches.length > 0 ? nextOffset : highWatermark });
  }

  /** Compares one read of the local log, and returns the offset that follows it. */
  async #compareFrom(from: number, source: FetchedRange): Promise<Result<number>> {
    const { topicPartition, topicId } = this.#partition;
    const { endOffset } = this.request;
    const position = { topicPartition, topicId, fetchOffset: offset(from), maxBytes: READ_BYTES };
    const read = await readCommittedBatches(this.verification.replicas, position);
    if (!read.ok) return retriableIfOutOfRange(read);
    const batches = [...batchesOf(read.value)];
    const mirror = { batches, nextOffset: batches.at(-1)?.header.nextOffset ?? endOffset };
    const { pairs, nextOffset } = pairBatches({ source, mirror }, { fromOffset: from, endOffset });
    for (const pair of pairs) {
      const added = await this.#add(pair);
      if (!added.ok) return added;
      if (this.#slicer.isDue()) await this.#slicer.pause();
    }
    return success(nextOffset);
  }

  async #add(pair: BatchPair): Promise<Result<void>> {
    const needsRecords = this.#comparison.needsRecords(pair);
    const decode = (batch: BatchView | undefined) =>
      needsRecords && batch !== undefined && batch.header.recordCount > 0
        ? recordsOf(batch, this.#partition.topicPartition, this.#platform.compressor)
        : success([]);
    const source = await decode(pair.source);
    if (!source.ok) return source;
    const mirror = await decode(pair.mirror);
    if (!mirror.ok) return mirror;
    this.#comparison.add(pair, { source: source.value, mirror: mirror.value });
    return success(undefined);
  }
}

/** Retention may overtake a verification on either side. The next call then begins at the new log start offset. */
function retriableIfOutOfRange(failed: Result<never>): Result<never> {
  const isOvertaken = !failed.ok && failed.error.code === 'OFFSET_OUT_OF_RANGE';
  return isOvertaken ? failure('OFFSET_NOT_AVAILABLE', 'Records were deleted during the verification.') : failed;
}
