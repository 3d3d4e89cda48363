import type { LogAppend } from '@milena/log-store';
import { readOnlyMirrorError } from '@milena/mirror';
import { addOffset, errorInfo, failure, type ErrorName } from '@milena/model';
import type { Tracer } from '@milena/platform';
import type { BatchResult, BatchView, RejectedBatch } from '@milena/record-batch';
import type { LeaderState } from '@milena/replication';
import { WRITES_OVERDUE } from '../log-dirs/write-admission';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import { spanOfAppend, spanOfWait } from './append-spans';
import type { TracedAppends } from '../tracing/traced-appends';
import type { BrokerTraffic } from '../traffic/broker-traffic';
import { admissionError, admitTransaction, type VerifyTransaction } from './admit-transaction';
import type { AppendOrder } from './append-order';
import { appendedOutcome, failedOutcome } from './append-outcome';
import type { AppendOutcome, AppendRequest, RequiredAcks } from './append-request';
import { PendingAppend } from './pending-append';
import { prepareEntries, type EntriesContext } from './prepare-entries';
import type { AckWait, ProducePurgatory } from './produce-purgatory';
import type { ProducerLimit } from './producer-limit';
import type { SchemaValidator } from './schema-validator';
import type { UnreplicatedWrites } from './unreplicated-writes';

/** The parts of a broker that all its produce requests use. */
export interface AppendContext extends EntriesContext {
  readonly hosted: HostedPartitions;
  readonly order: AppendOrder;
  readonly pendingAcks: ProducePurgatory;
  readonly producerLimit: ProducerLimit;
  readonly schemaValidator: SchemaValidator;
  readonly unreplicatedWrites: UnreplicatedWrites;
  readonly traffic: BrokerTraffic;
  readonly tracer: Tracer;
  readonly tracedAppends: TracedAppends;
  readonly verifyWithCoordinator: VerifyTransaction;
  /** Returns the error for the first record of a topic that a mirror link is about to replace. */
  readonly reservationError: (topic: string) => ReturnType<typeof failure> | undefined;
  /** Runs `work`, and completes delayed fetches only afterwards. */
  readonly together: (work: () => void) => void;
}

/**
 * Executes a produce request: verifies its transaction, validates its batches and appends each independently. The
 * response is delayed until all have the acknowledgements that `acks` requires. Calls `respond` once.
 */
export function appendToPartitions(
  context: AppendContext,
  request: AppendRequest,
  respond: (outcomes: readonly AppendOutcome[]) => void,
): void {
  const { entries, transaction } = request;
  const appends = entries.map((entry) => new PendingAppend(entry, context.hosted));
  const appendAndRespond = (): void => {
    const waits: AckWait[] = [];
    const outcomes = spanOfAppend(context.tracer, request, () =>
      appends.map((append, index) => {
        const outcome = appendEntry(context, request, append, { index, waits });
        if (outcome.error !== 'NONE')
          context.traffic.produceFailed(append.lookup.found ? outcome.topicPartition.topic : undefined);
        return outcome;
      }),
    );
    if (waits.length === 0) return respond(outcomes);
    const tracedRespond = spanOfWait(context, request, { appends, outcomes, waits }, respond);
    context.pendingAcks.park(outcomes, waits, request.timeoutMs, tracedRespond);
    if (context.pendingAcks.allowsPipelining) request.onWaiting();
  };
  // A request that waits for the schema registry gives up its place in the order, so that it delays no other producer.
  // Its own producer's next request starts only after `onWaiting` or the response.
  const checkSchemasAndAppend = (): void => {
    const lookedUp = context.schemaValidator.validate(appends);
    if (lookedUp === undefined) context.together(appendAndRespond);
    else void lookedUp.then(() => context.together(appendAndRespond));
  };
  const validateAndAppend = (): void => {
    const waits = admitWrites(appends);
    const prepared = prepareEntries(context, appends, request);
    context.order.run(entries, waits === undefined ? prepared : Promise.all([prepared, waits]), checkSchemasAndAppend);
  };
  const verified = transaction && admitTransaction(appends, transaction, context.verifyWithCoordinator);
  if (verified === undefined) validateAndAppend();
  else void verified.then(validateAndAppend);
}

/** Returns a promise while the write buffer of an entry's log directory is full. */
function admitWrites(appends: readonly PendingAppend[]): Promise<unknown> | undefined {
  let waits: Promise<void>[] | undefined;
  for (const { lookup, entry } of appends) {
    const isLed = lookup.found && lookup.partition.leaderState !== undefined;
    const admitted = isLed ? lookup.partition.directory.writes.admit(entry.batches.length) : undefined;
    if (admitted !== undefined) (waits ??= []).push(admitted);
  }
  return waits && Promise.all(waits);
}

/** Appends the entry at `index` of a request, and adds to `waits` if it is not acknowledged yet. */
function appendEntry(
  context: AppendContext,
  request: AppendRequest,
  append: PendingAppend,
  { index, waits }: { readonly index: number; readonly waits: AckWait[] },
): AppendOutcome {
  const { traffic } = context;
  const { entry, lookup, batch, verificationError } = append;
  const { topicPartition } = entry;
  if (!lookup.found) {
    const { error, currentLeader } = lookup;
    if (error === 'POLICY_VIOLATION')
      return failedOutcome(topicPartition, error, { message: readOnlyMirrorError(topicPartition.topic).error.message });
    return failedOutcome(topicPartition, error, currentLeader && { currentLeader });
  }
  const { partition } = lookup;
  const state = partition.leaderState;
  if (state === undefined || batch === undefined) {
    const error = partition.leaderError(-1) ?? 'NOT_LEADER_OR_FOLLOWER';
    return failedOutcome(topicPartition, error, { currentLeader: partition.leader });
  }
  const unavailable = unavailability(context, request.acks, { partition, state, bytes: entry.batches.length });
  if (unavailable === undefined && verificationError !== undefined)
    return failedOutcome(topicPartition, verificationError);
  const rejected =
    unavailable ?? (batch.ok ? context.producerLimit.rejection(partition, batch.value.header.producerId) : undefined);
  const appended = rejected ?? (batch.ok ? appendBatch(partition, batch.value, append, request) : batch);
  if (!appended.ok) return rejectedByLeader(partition, appended.error);
  const { firstOffset, lastOffset, isDuplicate } = appended.value;
  if (isDuplicate) traffic.produced(topicPartition.topic, 0, 0);
  else traffic.produced(topicPartition.topic, entry.batches.length, lastOffset - firstOffset + 1);
  const endOffset = addOffset(lastOffset, 1);
  if (request.acks !== -1) context.unreplicatedWrites.appended(partition, endOffset);
  const { reached, queue } = waitFor(partition, request.acks);
  if (request.acks !== 0 && reached < endOffset) waits.push({ index, queue, endOffset });
  return appendedOutcome(topicPartition, appended.value);
}

/** Returns the error if a leader cannot accept `bytes` at the moment, whatever they contain. */
function unavailability(
  { pendingAcks, reservationError }: AppendContext,
  acks: RequiredAcks,
  { partition, state, bytes }: { readonly partition: Partition; readonly state: LeaderState; readonly bytes: number },
): ReturnType<typeof failure> | undefined {
  const reserved = partition.log.logEndOffset === 0 ? reservationError(partition.topicPartition.topic) : undefined;
  if (reserved !== undefined) return reserved;
  if (acks === -1 && !state.hasMinIsr) return failure('NOT_ENOUGH_REPLICAS', state.minIsrMessage);
  if (acks !== 0 && !pendingAcks.hasCapacity) {
    const message = 'Too many produce requests are waiting for acknowledgements on this broker. Retry later.';
    return failure('NOT_ENOUGH_REPLICAS', message);
  }
  if (partition.directory.writes.rejectsProducers) return WRITES_OVERDUE;
  if (partition.directory.diskSpace.admitProduced(bytes)) return undefined;
  return failure('KAFKA_STORAGE_ERROR', 'The disk of the log directory is full.');
}

function appendBatch(
  partition: Partition,
  { bytes, header }: BatchView,
  { guard, entry: { expectedOffset } }: PendingAppend,
  { transaction }: AppendRequest,
): BatchResult<LogAppend> {
  // Validation may have been asynchronous, so only a comparison at this point is atomic with the append.
  const { logEndOffset } = partition.log;
  if (expectedOffset !== undefined && expectedOffset !== logEndOffset)
    return failure('INVALID_UPDATE_VERSION', `The log end offset is ${logEndOffset}, not ${expectedOffset}.`);
  const error = guard && transaction && admissionError(guard, header, transaction);
  return error === undefined ? partition.asLeader.append(bytes, header) : failure(error, errorInfo(error).text);
}

/** Returns the offset acknowledged so far for this `acks` setting, and the queue in which to wait for more. */
function waitFor(partition: Partition, acks: RequiredAcks) {
  if (acks === -1) {
    return { reached: partition.highWatermark, queue: partition.asLeader.replicatedAcks };
  }
  return { reached: partition.asLeader.localAckEnd, queue: partition.asLeader.localAcks };
}

/** Errors for which Kafka does not return the log start offset. */
const WITHOUT_LOG_START: ReadonlySet<ErrorName> = new Set([
  'CORRUPT_MESSAGE',
  'KAFKA_STORAGE_ERROR',
  'MESSAGE_TOO_LARGE',
  'NOT_LEADER_OR_FOLLOWER',
  'RECORD_LIST_TOO_LARGE',
]);

function rejectedByLeader({ topicPartition, log }: Partition, { code, message, records }: RejectedBatch) {
  const logStartOffset = WITHOUT_LOG_START.has(code) ? -1 : log.logStartOffset;
  return failedOutcome(topicPartition, code, { message, logStartOffset, ...(records && { rejectedRecords: records }) });
}
