import { MalformedInput } from '@milena/bytes';
import { fetch, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { OFFSET_MAX, errorCode, failure, offset, success, type ErrorName, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import { loadRecords, type FetchEntry, type FetchOutcome, type Isolation } from '@milena/replica-manager';
import type { ApiHandler, RequestContext } from '../api-handler';
import { mapInSlices } from '../map-in-slices';
import { DEBUGGING_REPLICA_ID } from './debugging-replica-id';
import { isolationOf } from './isolation-level';
import { LeaderHints } from './leader-hints';
import { fetchedAttributes } from './span-attributes';
import { requestedPartition } from '../requested-topic';

type FetchRequest = RequestOf<typeof fetch>;
type FetchTopic = FetchRequest['topics'][number];
type FetchPartition = FetchTopic['partitions'][number];
type FetchResponse = ResponseInputOf<typeof fetch>;
type FullResponse = Required<Pick<FetchResponse, 'responses' | 'nodeEndpoints'>>;
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number];
/** The fetch result of one partition, which the broker may not know. */
type Outcome = Omit<FetchOutcome, 'topicPartition' | 'topicId'> & Partial<Pick<FetchOutcome, 'topicPartition'>>;

/** First version that identifies topics by id. */
const TOPIC_IDS_SINCE = 13;
/** First version that a follower serves (KIP-392). */
const FOLLOWER_READS_SINCE = 11;
/** First version whose clients can read zstd (KIP-110). */
const ZSTD_SINCE = 10;
/**
 * Maximum response size for versions without zstd support, whose records must be read into memory to check their
 * compression.
 */
const INSPECTED_BYTES_MAX = 1024 * 1024;
/** A fetch of more topics and partitions yields to the event loop between authorizing, reading and responding. */
const ITEMS_AT_ONCE_MAX = 5_000;
const NO_RECORDS = Buffer.alloc(0);

/**
 * Fetch for consumers, with or without a session (KIP-227). Followers fetch over gRPC instead. `records` is never null,
 * which librdkafka cannot parse (KAFKA-18646).
 */
export const fetchApi: ApiHandler<typeof fetch> = {
  api: fetch,
  async handle(request, context) {
    const reject = (error: ErrorName): FetchResponse => ({ errorCode: errorCode(error), responses: [] });
    if (senderIdOf(request) >= 0) return reject('INVALID_REQUEST');
    const isolation = isolationOf(request.isolationLevel);
    if (!isolation.ok) return reject(isolation.error.code);
    const found = context.fetchSessions.of(request, context.apiVersion >= TOPIC_IDS_SINCE);
    if (!found.ok) return reject(found.error.code);
    const session = found.value;
    if (session === undefined) return fullFetch(request, withoutRepeats(request.topics), isolation.value, context);
    const { id, epoch } = session;
    const full = await fullFetch(request, session.topics(), isolation.value, context);
    // The client has continued the session on another connection, and will not read this response.
    if (session.epoch !== epoch) return reject('INVALID_FETCH_SESSION_EPOCH');
    return { sessionId: id, responses: session.incrementalResponse(full.responses), nodeEndpoints: full.nodeEndpoints };
  },
};

/** The position of a partition's entry in the list of its topic. */
interface Place {
  readonly list: FetchPartition[];
  readonly index: number;
}

/** Keeps one entry for each partition, as Kafka does: the last, at the place of the first. */
function withoutRepeats(topics: readonly FetchTopic[]): readonly FetchTopic[] {
  const placesByTopic = new Map<string, Map<number, Place>>();
  return topics.flatMap((topic) => {
    if (topic.partitions.length === 0) return [topic];
    const key = `${topic.topicId} ${topic.topic}`;
    const places = placesByTopic.get(key) ?? new Map<number, Place>();
    placesByTopic.set(key, places);
    const list: FetchPartition[] = [];
    for (const entry of topic.partitions) {
      const place = places.get(entry.partition) ?? { list, index: list.length };
      places.set(entry.partition, place);
      place.list[place.index] = entry;
    }
    return list.length === 0 ? [] : [{ ...topic, partitions: list }];
  });
}

/** Fetches `topics`, which are those of the request or of its session. */
async function fullFetch(
  request: FetchRequest,
  topics: readonly FetchTopic[],
  isolation: Isolation,
  context: RequestContext,
): Promise<FullResponse> {
  const { broker, apiVersion, connection, access, span } = context;
  const image = broker.image();
  const entriesOf = (topic: FetchTopic): readonly Result<FetchEntry>[] => {
    const name = apiVersion >= TOPIC_IDS_SINCE ? image.topicById(topic.topicId)?.name : topic.topic;
    const denial = name === undefined ? undefined : access.denial('READ', 'TOPIC', name);
    return topic.partitions.map((partition) =>
      denial ? failure(denial, 'not authorized to read the topic') : fetchEntry(topic, partition, image, apiVersion),
    );
  };
  const itemCount = topics.reduce((sum, { partitions }) => sum + 1 + partitions.length, 0);
  const slicer = itemCount > ITEMS_AT_ONCE_MAX ? new TimeSlicer(broker.platform) : undefined;
  if (slicer !== undefined) await slicer.pause();
  const entriesByTopic = slicer === undefined ? topics.map(entriesOf) : await mapInSlices(context, topics, entriesOf);
  if (slicer !== undefined) await slicer.pause();
  const readable: FetchEntry[] = [];
  for (const entries of entriesByTopic) for (const entry of entries) if (entry.ok) readable.push(entry.value);
  const maxBytes = Math.min(
    Math.max(0, request.maxBytes),
    broker.config.server.number('fetch.max.bytes'),
    apiVersion < ZSTD_SINCE ? INSPECTED_BYTES_MAX : Infinity,
  );
  const respondsImmediately = readable.length < itemCount - topics.length;
  const read = await new Promise<readonly FetchOutcome[]>((resolve) =>
    broker.replicaManager.fetch(
      {
        maxWaitMs: respondsImmediately ? 0 : Math.max(0, request.maxWaitMs),
        minBytes: Math.min(Math.max(0, request.minBytes), maxBytes),
        maxBytes,
        isolation,
        entries: readable,
        location:
          apiVersion >= FOLLOWER_READS_SINCE
            ? { rack: request.rackId, listenerName: connection.listenerName }
            : undefined,
        isDebugging: apiVersion >= FOLLOWER_READS_SINCE && senderIdOf(request) === DEBUGGING_REPLICA_ID,
        onResumed: span?.resumed,
      },
      resolve,
    ),
  );
  if (slicer !== undefined) await slicer.pause();
  if (span !== undefined && read.some(({ records }) => records.length > 0))
    span.describe(fetchedAttributes(readable, read));
  const served = apiVersion >= ZSTD_SINCE ? read : await Promise.all(read.map(withoutZstd));
  const hints = new LeaderHints(broker.image(), connection.listenerName);
  let next = 0;
  const responses = topics.map(({ topic, topicId, partitions }, topicIndex) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }, index) => {
      const entry = entriesByTopic[topicIndex]?.[index];
      if (entry?.ok === false) return partitionResponse(partition, errorOutcome(entry), true, hints);
      return partitionResponse(partition, served[next++] ?? missingOutcome(), isolation === 'committed', hints);
    }),
  }));
  return { responses, nodeEndpoints: hints.endpoints() };
}

/** The replica id of the sender, which moved to `replicaState` in version 15. */
function senderIdOf({ replicaId, replicaState }: FetchRequest): number {
  return replicaId === -1 ? (replicaState?.replicaId ?? -1) : replicaId;
}

function fetchEntry(
  topic: FetchTopic,
  partition: FetchPartition,
  image: MetadataImage,
  version: number,
): Result<FetchEntry> {
  const naming = version >= TOPIC_IDS_SINCE ? { topicId: topic.topicId } : { name: topic.topic };
  const found = requestedPartition(image, naming, partition.partition);
  if (!found.ok) return found;
  if (partition.fetchOffset < 0)
    return failure('OFFSET_OUT_OF_RANGE', `fetch offset ${partition.fetchOffset} is negative`);
  const { name, id } = found.value;
  return success({
    topicPartition: { topic: name, partition: partition.partition },
    topicId: id,
    fetchOffset: offset(Math.min(partition.fetchOffset, OFFSET_MAX)),
    currentLeaderEpoch: partition.currentLeaderEpoch,
    lastFetchedEpoch: partition.lastFetchedEpoch,
    maxBytes: Math.max(0, partition.partitionMaxBytes),
  });
}

function errorOutcome({ error }: ReturnType<typeof failure>): Outcome {
  return {
    error: error.code,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    abortedTransactions: [],
    records: NO_RECORDS,
  };
}

function missingOutcome(): Outcome {
  return errorOutcome(failure('UNKNOWN_SERVER_ERROR', 'the replica manager returned no result for the partition'));
}

/** Replaces a result with an error if its records are compressed with zstd. */
async function withoutZstd(outcome: FetchOutcome): Promise<Outcome> {
  const records = await loadRecords(outcome);
  if (!records.ok) return errorOutcome(records);
  if (!holdsZstd(records.value)) return outcome;
  return errorOutcome(
    failure('UNSUPPORTED_COMPRESSION_TYPE', `zstd compression requires Fetch version ${ZSTD_SINCE} or later`),
  );
}

function holdsZstd(records: Buffer): boolean {
  try {
    for (const { header } of batchesOf(records)) if (header.compression === 'zstd') return true;
  } catch (error) {
    // The last batch of a fetch response may be truncated.
    if (!(error instanceof MalformedInput)) throw error;
  }
  return false;
}

function partitionResponse(
  partitionIndex: number,
  outcome: Outcome,
  listsAborted: boolean,
  hints: LeaderHints,
): PartitionResponse {
  // Consumers take these offsets for the end of the partition, so a new leader reports the highest that the end can be,
  // and an unknown last stable offset. An error would stop KafkaJS in all partitions until the ISR is large enough.
  const { catchUpOffset } = outcome;
  return {
    partitionIndex,
    errorCode: errorCode(outcome.error),
    highWatermark: catchUpOffset ?? outcome.highWatermark,
    lastStableOffset: catchUpOffset === undefined ? outcome.lastStableOffset : -1,
    logStartOffset: outcome.logStartOffset,
    divergingEpoch: outcome.divergingEpoch ?? null,
    currentLeader: hints.for(outcome),
    abortedTransactions: listsAborted ? outcome.abortedTransactions : null,
    preferredReadReplica: outcome.preferredReadReplica ?? -1,
    records: outcome.records,
  };
}
