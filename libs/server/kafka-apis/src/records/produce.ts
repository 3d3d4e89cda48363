import { CONDITIONAL_ACKS, produce, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { isInternalTopic, type MetadataImage } from '@milena/metadata';
import { errorCode, failure, success, type ErrorName, type Result } from '@milena/model';
import { checkProducedFrame, declaredCompression, declaresTransaction } from '@milena/record-batch';
import type { AppendEntry, AppendOutcome, RequiredAcks } from '@milena/replica-manager';
import type { ApiHandler, RequestContext } from '../api-handler';
import { CloseConnection } from '../close-connection';
import { appendInParts } from './append-in-parts';
import { LeaderHints } from './leader-hints';
import { producedAttributes } from './span-attributes';
import { requestedPartition } from '../requested-topic';
import { producerError, mapRetriableCoordinatorError } from '../transactions/producer-errors';

type ProduceRequest = RequestOf<typeof produce>;
type TopicData = ProduceRequest['topicData'][number];
type PartitionData = TopicData['partitionData'][number];
type PartitionResponse = ResponseInputOf<typeof produce>['responses'][number]['partitionResponses'][number];
/** The produce result of one partition. `topicPartition` is absent if the partition was rejected before the append. */
type Outcome = Omit<AppendOutcome, 'topicPartition'> & Partial<Pick<AppendOutcome, 'topicPartition'>>;

/** First version in which clients may send zstd (KIP-110). */
const ZSTD_SINCE = 7;
/** Maximum number of record errors that include a message. The rest carry only the record's index. */
const RECORD_MESSAGES_MAX = 100;
/** First version in which producing to a partition implicitly adds it to the transaction (KIP-890). */
const ADDS_PARTITIONS_SINCE = 12;
/** First version that identifies topics by id. */
const TOPIC_IDS_SINCE = 13;
/** Produce never returns PRODUCER_FENCED: it returns INVALID_PRODUCER_EPOCH, which makes the producer abort. */
const KNOWN_ERRORS = { fencedSince: Infinity, abortableSince: 11 };
const EARLIER_BATCH_REJECTED =
  'An earlier batch of this producer was rejected with this error. Retry the batches in order.';
const NO_OUTCOME = errorOutcome(
  failure('UNKNOWN_SERVER_ERROR', 'the replica manager returned no result for the partition'),
);

/**
 * Produce: appends one batch per partition. With acks=0 there is no response, and an error closes the connection. While
 * a request waits for replication, the next Produce request of the connection is already appended.
 */
export const produceApi: ApiHandler<typeof produce> = {
  api: produce,
  overlaps: true,
  async handle(request, context) {
    const { broker, apiVersion, trace, turn, throttle } = context;
    const { entries, rejections } = entriesOf(request, broker.image(), apiVersion);
    const acks = request.acks === CONDITIONAL_ACKS ? -1 : (request.acks as RequiredAcks);
    const timeoutMs = Math.max(0, request.timeoutMs);
    const { transactionalId } = request;
    const addsPartitions = apiVersion >= ADDS_PARTITIONS_SINCE;
    const transaction = transactionalId === null ? undefined : { transactionalId, addsPartitions };
    const onWork = (ms: number, isWasted: boolean): void => throttle.chargeWorkTime(context, ms, isWasted);
    const append = { acks, timeoutMs, entries, transaction, trace, onWaiting: turn.passOn, onWork };
    const appended = entries.length === 0 ? [] : await appendInParts(broker, append);
    let next = 0;
    const outcomes = rejections.map((rejection) => rejection ?? appended[next++] ?? NO_OUTCOME);
    context.span?.describe(producedAttributes(acks, appended));
    if (acks === 0) return closeOnError(outcomes);
    return response(request, outcomes, context);
  },
};

/** Maps a transaction coordinator error to one that producers of this version understand. */
function forVersion(error: ErrorName, version: number): ErrorName {
  if (error === 'NONE' || (error === 'CONCURRENT_TRANSACTIONS' && version >= ADDS_PARTITIONS_SINCE)) return error;
  return producerError(mapRetriableCoordinatorError(error, 'NOT_ENOUGH_REPLICAS'), version, KNOWN_ERRORS);
}

/**
 * Returns the entries to append. `rejections` has an element for each partition of the request: the error that prevents
 * its append, or undefined if it is in `entries`.
 */
function entriesOf(request: ProduceRequest, image: MetadataImage, version: number) {
  const entries: AppendEntry[] = [];
  const rejections: (Outcome | undefined)[] = [];
  const rejection = requestError(request, version);
  for (const topic of request.topicData) {
    for (const data of topic.partitionData) {
      const entry = rejection ?? appendEntry(topic, data, image, { version, acks: request.acks });
      if (entry.ok) entries.push(entry.value);
      rejections.push(entry.ok ? undefined : errorOutcome(entry));
    }
  }
  return { entries, rejections };
}

function requestError({ acks, transactionalId, topicData }: ProduceRequest, version: number) {
  if (version < produce.servedSince)
    return failure('UNSUPPORTED_VERSION', 'Produce versions below 3 are not supported');
  if (acks !== 0 && acks !== 1 && acks !== -1 && acks !== CONDITIONAL_ACKS)
    return failure('INVALID_REQUIRED_ACKS', `acks must be 0, 1 or -1, but is ${acks}`);
  if (transactionalId !== null) return undefined;
  const isTransactional = ({ records }: PartitionData) => records !== null && declaresTransaction(records);
  if (!topicData.some(({ partitionData }) => partitionData.some(isTransactional))) return undefined;
  return failure('TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'a transactional batch requires a transactional id');
}

function appendEntry(
  topic: TopicData,
  data: PartitionData,
  image: MetadataImage,
  { version, acks }: { readonly version: number; readonly acks: number },
): Result<AppendEntry> {
  const found = requestedPartition(
    image,
    version >= TOPIC_IDS_SINCE ? { topicId: topic.topicId } : { name: topic.name },
    data.index,
  );
  if (!found.ok) return found;
  const batches = data.records ?? Buffer.alloc(0);
  const rejection = batchError(batches, version);
  if (rejection !== undefined) return rejection;
  const { name, id } = found.value;
  if (isInternalTopic(name)) return failure('INVALID_TOPIC_EXCEPTION', `cannot produce to internal topic '${name}'`);
  const expectedOffset = acks === CONDITIONAL_ACKS ? data.expectedOffset : undefined;
  return success({ topicPartition: { topic: name, partition: data.index }, topicId: id, batches, expectedOffset });
}

/**
 * Checks the framing of a batch, and its compression against the request version. All other validation happens at the
 * append.
 */
function batchError(batches: Buffer, version: number): ReturnType<typeof failure> | undefined {
  const framed = checkProducedFrame(batches);
  if (!framed.ok) return framed;
  if (version >= ZSTD_SINCE || declaredCompression(batches) !== 'zstd') return undefined;
  return failure('UNSUPPORTED_COMPRESSION_TYPE', `zstd compression requires Produce version ${ZSTD_SINCE} or later`);
}

function errorOutcome({ error }: ReturnType<typeof failure>): Outcome {
  return { error: error.code, message: error.message, baseOffset: -1, appendTimestamp: -1, logStartOffset: -1 };
}

function closeOnError(outcomes: readonly Outcome[]): undefined {
  const failed = outcomes.find(({ error }) => error !== 'NONE');
  if (failed !== undefined) throw new CloseConnection(`produce with acks=0 failed: ${failed.error}`);
  return undefined;
}

function response(
  request: ProduceRequest,
  outcomes: readonly Outcome[],
  { broker, apiVersion, connection, rejectedBatches }: RequestContext,
): ResponseInputOf<typeof produce> {
  const hints = new LeaderHints(broker.image(), connection.listenerName);
  let next = 0;
  const responses = request.topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index, records }): PartitionResponse => {
      const outcome = outcomes[next++] ?? NO_OUTCOME;
      const own = forVersion(outcome.error, apiVersion);
      const error =
        own === 'NONE' ? own : rejectedBatches.noteRejected(connection, { name, topicId, index, records }, own);
      return {
        index,
        errorCode: errorCode(error),
        baseOffset: outcome.baseOffset,
        logAppendTimeMs: outcome.appendTimestamp,
        logStartOffset: outcome.logStartOffset,
        recordErrors:
          outcome.rejectedRecords?.map(({ index: batchIndex, message }, position) => ({
            batchIndex,
            batchIndexErrorMessage: position < RECORD_MESSAGES_MAX ? message : null,
          })) ?? [],
        errorMessage: error === own ? (outcome.message ?? null) : EARLIER_BATCH_REJECTED,
        currentLeader: hints.for(outcome),
      };
    }),
  }));
  return { responses, nodeEndpoints: hints.endpoints() };
}
