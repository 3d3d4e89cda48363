import { addOffset, failure, NO_EPOCH, timestampMs, type Result, type TopicPartition, type Uuid } from '@milena/model';
import type { LogAppend } from '@milena/log-store';
import { readOnlyMirrorError } from '@milena/mirror';
import type { Clock } from '@milena/platform';
import { encodeTransactionMarker, type NewTransactionMarker } from '@milena/record-batch';
import { validateMarker, type TransactionMarker } from '@milena/replication';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import type { AppendOutcome } from './append-request';
import { appendedOutcome, failedOutcome } from './append-outcome';
import type { AckWait, ProducePurgatory } from './produce-purgatory';

/** A transaction marker to write to one partition. */
export interface MarkerEntry {
  readonly topicPartition: TopicPartition;
  /** If set, the topic must have this id. */
  readonly topicId?: Uuid;
  readonly marker: Omit<NewTransactionMarker, 'timestamp'> & TransactionMarker;
}

export interface MarkerContext {
  readonly hosted: HostedPartitions;
  readonly pendingAcks: ProducePurgatory;
  readonly clock: Clock;
}

/**
 * Appends transaction markers to partitions that this broker leads, and calls `respond` once, when all are committed or
 * have failed. Markers may use the disk reserve, so that a full disk does not keep a transaction open.
 */
export function writeMarkers(
  context: MarkerContext,
  request: { readonly entries: readonly MarkerEntry[]; readonly timeoutMs: number },
  respond: (outcomes: readonly AppendOutcome[]) => void,
): void {
  const outcomes: AppendOutcome[] = [];
  const waits: AckWait[] = [];
  for (const [index, entry] of request.entries.entries()) {
    const { topicPartition, topicId } = entry;
    const lookup = context.hosted.find(topicPartition, topicId);
    const written = lookup.found
      ? writeMarker(lookup.partition, entry, context.clock)
      : failure(lookup.error, 'This broker has no replica of the partition.');
    outcomes.push(
      written.ok ? appendedOutcome(topicPartition, written.value) : failedOutcome(topicPartition, written.error.code),
    );
    if (!lookup.found || !written.ok) continue;
    const endOffset = addOffset(written.value.lastOffset, 1);
    const { highWatermark, asLeader } = lookup.partition;
    if (highWatermark < endOffset) waits.push({ index, queue: asLeader.replicatedAcks, endOffset });
  }
  if (waits.length === 0) respond(outcomes);
  else context.pendingAcks.park(outcomes, waits, request.timeoutMs, respond);
}

function writeMarker(partition: Partition, { marker }: MarkerEntry, clock: Clock): Result<LogAppend> {
  const error = partition.leaderError(NO_EPOCH);
  if (error !== undefined) return failure(error, 'This broker cannot serve as the leader of the partition.');
  if (partition.settings.isReadOnlyMirror) return readOnlyMirrorError(partition.topicPartition.topic);
  if (partition.leaderState?.hasMinIsr !== true)
    return failure('NOT_ENOUGH_REPLICAS', 'The ISR is smaller than min.insync.replicas.');
  const accepted = validateMarker(partition.log.producer(marker.producerId), marker);
  if (!accepted.ok) return accepted;
  return partition.asLeader.append(encodeTransactionMarker({ ...marker, timestamp: timestampMs(clock.wallMs()) }));
}
