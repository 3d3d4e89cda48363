// An older Kafka can compact away the last batches of a partition (KAFKA-17076). No fetch then reaches its high watermark.
import { responseResult, type BrokerConnection } from '@milena/kafka-client';
import { fetch, offsetForLeaderEpoch } from '@milena/kafka-protocol';
import type { FetchPosition } from '@milena/mirror';
import { failure, NO_TIMESTAMP, offset, OFFSET_MAX, success, type Offset, type Result } from '@milena/model';
import { emptyBatch, encodeBatch, readBatchHeader } from '@milena/record-batch';
import type { FetcherContext } from './fetcher-context';
import type { MirroredPartition, SourceLeader } from './mirrored-partition';
import { readDeleteRetention } from './read-delete-retention';
import { SourceFetchSession, type FetchedPart } from './source-fetch-session';

/** The most leader epochs that may have begun at the source since its last record. */
const EPOCHS_MAX = 100;

/**
 * Sets `tail` and `lookup` of the partitions that have no batch between the mirror's end and the source's high watermark.
 * A broker returns its first batch whatever the size limits are (KIP-74), so only a response without any record counts.
 */
export async function findCompactedTails(
  connection: BrokerConnection,
  partitions: readonly MirroredPartition[],
  { waitMs, timeoutMs }: FetcherContext['settings'],
): Promise<Result<void>> {
  const session = new SourceFetchSession(1);
  const request = { ...session.request(partitions), sessionEpoch: -1, maxWaitMs: waitMs, minBytes: 1, maxBytes: 1 };
  const sent = await connection.request(fetch, request, { timeoutMs: waitMs + timeoutMs });
  const response = sent.ok ? responseResult(sent.value) : sent;
  if (!response.ok) return response;
  const parts = session.accept(response.value);
  if (response.value.throttleTimeMs > 0 || [...parts.values()].some(({ records }) => records?.length))
    return success(undefined);
  for (const [{ mirrored, source, position }, part] of parts) {
    if (!isBehind(position, part)) continue;
    const endOffset = offset(part.highWatermark);
    const epoch = await epochBefore(connection, { mirrored, source }, endOffset);
    if (!epoch.ok) return epoch;
    const retentionOf = await readDeleteRetention(connection, [mirrored]);
    if (mirrored.source !== source) continue;
    const header = { baseOffset: offset(endOffset - 1), partitionLeaderEpoch: epoch.value, timestamp: NO_TIMESTAMP };
    const batch = encodeBatch({ ...header, records: [{ value: null }] });
    mirrored.tail = {
      position,
      endOffset,
      batch: emptyBatch(batch, readBatchHeader(batch)),
      retentionMs: retentionOf(mirrored),
    };
    mirrored.lookup ??= 'compacted-tail';
  }
  return success(undefined);
}

/** Whether the source has served a fetch from `position`, and has committed later offsets. */
function isBehind(position: FetchPosition, part: FetchedPart): boolean {
  const isServed = part.errorCode === 0 && part.preferredReadReplica < 0 && (part.divergingEpoch?.endOffset ?? -1) < 0;
  // A new Milena leader reports an upper bound of its high watermark, and no last stable offset.
  const isExact = part.lastStableOffset >= 0;
  return isServed && isExact && position.offset < part.highWatermark && part.highWatermark <= OFFSET_MAX;
}

/** Returns the source's leader epoch of the offset before `endOffset`. With another one, the logs would seem to diverge. */
async function epochBefore(
  connection: BrokerConnection,
  { mirrored, source }: { readonly mirrored: MirroredPartition; readonly source: SourceLeader },
  endOffset: Offset,
): Promise<Result<number>> {
  let { epoch } = source;
  for (let count = 0; count < EPOCHS_MAX; count += 1) {
    if (epoch <= Math.max(0, mirrored.leader.lastEpoch)) return success(epoch);
    const partitions = [{ partition: mirrored.partition, currentLeaderEpoch: source.epoch, leaderEpoch: epoch - 1 }];
    const request = { replicaId: -1, topics: [{ topic: mirrored.topic, partitions }] };
    const response = await connection.request(offsetForLeaderEpoch, request);
    if (!response.ok) return response;
    const part = response.value.topics[0]?.partitions[0];
    if (part === undefined) break;
    const earlier = responseResult(part);
    if (!earlier.ok) return earlier;
    if (part.endOffset < endOffset) return success(epoch);
    epoch = Math.min(epoch - 1, part.leaderEpoch);
  }
  return failure('UNKNOWN_SERVER_ERROR', `the source reports no leader epoch for offset ${endOffset - 1}`);
}
