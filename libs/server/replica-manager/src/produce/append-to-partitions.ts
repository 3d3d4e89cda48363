import { addOffset, errorInfo, type ErrorName } from '@milena/model';
import type { LogAppend } from '@milena/log-store';
import type { Tracer } from '@milena/platform';
import type { BatchResult, RefusedBatch } from '@milena/record-batch';
import { admissionError, type Admission } from './admit-transaction';
import type { AppendEntry, AppendOutcome, AppendRequest, RequiredAcks } from './append-request';
import { spanOfAppend, spanOfWait } from './append-spans';
import type { BrokerTraffic } from '../traffic/broker-traffic';
import { failedAppend } from './failed-append';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import type { AckWait, PendingAcks } from './pending-acks';

/** What produce requests work on. */
export interface AppendContext {
  readonly hosted: HostedPartitions;
  readonly pendingAcks: PendingAcks;
  readonly traffic: BrokerTraffic;
  readonly tracer: Tracer;
}

/** What was found out about the entries of a request, in their order. */
export interface CheckedEntries {
  /** Undefined where this broker did not lead. */
  readonly batches: readonly (BatchResult<Buffer> | undefined)[];
  readonly admissions: readonly Admission[];
}

/**
 * Carries out a produce request whose batches are prepared: every entry is appended on its own; what is not yet
 * acknowledged by as many replicas as `acks` demands is parked. `respond` runs once.
 */
export function appendToPartitions(
  context: AppendContext,
  request: AppendRequest,
  checked: CheckedEntries,
  respond: (outcomes: readonly AppendOutcome[]) => void,
): void {
  const { outcomes, waits } = spanOfAppend(context.tracer, request, () => appendAll(context, request, checked));
  if (waits.length === 0 || request.acks === 0) return respond(outcomes);
  context.pendingAcks.park(outcomes, waits, request.timeoutMs, spanOfWait(context.tracer, request, respond));
  if (context.pendingAcks.hasRoomForMany) request.onWaiting?.();
}

interface Appended {
  readonly outcomes: AppendOutcome[];
  readonly waits: readonly AckWait[];
}

function appendAll(context: AppendContext, request: AppendRequest, { batches, admissions }: CheckedEntries): Appended {
  const outcomes: AppendOutcome[] = [];
  const waits: AckWait[] = [];
  for (const [index, entry] of request.entries.entries()) {
    const { outcome, partition, endOffset } = appendEntry(context, request, entry, {
      batch: batches[index],
      admission: admissions[index],
    });
    outcomes.push(outcome);
    if (outcome.error !== 'NONE') context.traffic.produceFailed(partition?.topicPartition.topic);
    if (partition === undefined || endOffset === undefined) continue;
    const wait = waitFor(partition, request.acks);
    if (wait.reached < endOffset) waits.push({ index, queue: wait.queue, endOffset });
  }
  return { outcomes, waits };
}

/** Which offset an acknowledgement waits for, and in which queue. */
function waitFor(partition: Partition, acks: RequiredAcks) {
  if (acks === -1) {
    return { reached: partition.highWatermark, queue: partition.replicatedAcks };
  }
  return { reached: partition.acknowledgedEnd, queue: partition.localAcks };
}

interface AppendedEntry {
  readonly outcome: AppendOutcome;
  /** Set when it is here. */
  readonly partition?: Partition;
  /** Set when something was appended: the offset its acknowledgement waits for. */
  readonly endOffset?: ReturnType<typeof addOffset>;
}

/** Failures with which Kafka does not tell where the log starts. */
const WITHOUT_LOG_START: ReadonlySet<ErrorName> = new Set([
  'CORRUPT_MESSAGE',
  'KAFKA_STORAGE_ERROR',
  'MESSAGE_TOO_LARGE',
  'NOT_LEADER_OR_FOLLOWER',
  'RECORD_LIST_TOO_LARGE',
]);

function refusedByLeader(entry: AppendEntry, partition: Partition, { code, message, records }: RefusedBatch) {
  const facts = {
    message: message === '' ? errorInfo(code).text : message,
    ...(WITHOUT_LOG_START.has(code) ? {} : { logStartOffset: partition.log.logStartOffset }),
    ...(records === undefined ? {} : { refusedRecords: records }),
  };
  return { outcome: failedAppend(entry, code, facts), partition };
}

function appendEntry(
  context: AppendContext,
  { acks, transaction }: AppendRequest,
  entry: AppendEntry,
  { batch, admission }: { readonly batch: BatchResult<Buffer> | undefined; readonly admission: Admission },
): AppendedEntry {
  const lookup = context.hosted.find(entry.topicPartition, entry.topicId);
  if (!lookup.found) {
    const { error, currentLeader } = lookup;
    return { outcome: failedAppend(entry, error, currentLeader === undefined ? {} : { currentLeader }) };
  }
  const { partition } = lookup;
  const state = partition.leaderState;
  if (state === undefined || batch === undefined) {
    const error = partition.leaderError(-1) ?? 'NOT_LEADER_OR_FOLLOWER';
    return { outcome: failedAppend(entry, error, { currentLeader: partition.leader }), partition };
  }
  if (acks === -1 && !state.hasEnoughInSync) {
    const message = `${state.isr.length} replicas are in sync, the topic asks for ${state.effectiveMinIsr}`;
    return refusedByLeader(entry, partition, { code: 'NOT_ENOUGH_REPLICAS', message });
  }
  if (acks !== 0 && !context.pendingAcks.hasRoom) {
    const message = 'too many produce requests wait';
    return refusedByLeader(entry, partition, { code: 'NOT_ENOUGH_REPLICAS', message });
  }
  if (!partition.directory.room.takesProduced(entry.batches.length)) {
    return refusedByLeader(entry, partition, { code: 'KAFKA_STORAGE_ERROR', message: 'the disk is full' });
  }
  if (admission?.error !== undefined) return { outcome: failedAppend(entry, admission.error), partition };
  const refusal =
    batch.ok && transaction !== undefined ? admissionError(admission, batch.value, transaction) : undefined;
  if (refusal !== undefined) return refusedByLeader(entry, partition, { code: refusal, message: '' });
  const appended = batch.ok ? partition.appendAsLeader(batch.value) : batch;
  if (!appended.ok) return refusedByLeader(entry, partition, appended.error);
  const { firstOffset, lastOffset, isDuplicate } = appended.value;
  if (isDuplicate) context.traffic.produced(entry.topicPartition.topic, 0, 0);
  else context.traffic.produced(entry.topicPartition.topic, entry.batches.length, lastOffset - firstOffset + 1);
  return {
    outcome: appendedOutcome(entry, appended.value),
    partition,
    endOffset: addOffset(lastOffset, 1),
  };
}

/** The outcome of an entry that is in the log. */
export function appendedOutcome(
  { topicPartition, topicId }: Pick<AppendEntry, 'topicPartition' | 'topicId'>,
  appended: LogAppend,
): AppendOutcome {
  return {
    topicPartition,
    ...(topicId === undefined ? {} : { topicId }),
    error: 'NONE',
    baseOffset: appended.firstOffset,
    appendTimestamp: appended.appendTimestamp,
    logStartOffset: appended.logStartOffset,
  };
}
