import { brokerRecordRpcs, type Plain, type Rpc } from '@milena/cluster-protocol';
import { checkedDeletion, type BrokerContext } from '@milena/kafka-apis';
import { isInternalTopic } from '@milena/metadata';
import {
  errorCode,
  errorInfo,
  failure,
  NO_EPOCH,
  offset,
  success,
  type ErrorName,
  type Result,
  type Uuid,
} from '@milena/model';
import type { ServiceHost, TraceContext } from '@milena/platform';
import type { TopicAccess } from '@milena/proto/broker/broker_records';
import { checkProducedFrame } from '@milena/record-batch';
import {
  loadRecords,
  type AppendOutcome,
  type FetchOutcome,
  type OffsetQueryResult,
  type OffsetSpec,
} from '@milena/replica-manager';
import { Authorizer, type ClientQuotaKey, type Operation } from '@milena/security';

/** How long a deletion waits for followers: longer than a broker's session, and less than the gateway's timeout. */
const DELETION_TIMEOUT_MS = 12_000;

/** How long a search by time, and a read, wait for the object store: less than the gateway's timeout of 3 s. */
const REMOTE_SEARCH_MS = 2_000;
const REMOTE_READ_MS = 500;

/** The client id under which the gateway's callers are charged to their quotas. */
const CLIENT_ID = 'milena-admin-gateway';

type Broker = Pick<BrokerContext, 'image' | 'config' | 'platform' | 'replicaManager' | 'throttle'>;

/** An authorized call, with the name and id of its topic. */
interface RecordCall {
  readonly broker: Broker;
  readonly topic: string;
  readonly topicId: Uuid;
  readonly trace: TraceContext | undefined;
  /** Charges the client's quota. Returns for how many milliseconds the client is now throttled. */
  readonly charge: (quota: ClientQuotaKey, amount: number) => number;
}

/** Returns one result per partition, in the order of the request. */
type Handler<R> =
  R extends Rpc<infer Request, { readonly results: readonly (infer Value)[] }>
    ? (request: Request, call: RecordCall) => Promise<readonly Result<Value>[]>
    : never;

/**
 * Registers `BrokerRecordService`, through which the admin gateway reads and writes records. The gateway has authorized
 * its caller and audited a denial. The broker authorizes the caller again, so that a gateway that is configured without
 * an authorizer does not expose records.
 */
export function serveBrokerRecords(host: ServiceHost, broker: Broker): void {
  const authorizer = new Authorizer(broker.config.server, () => undefined);
  const { clock } = broker.platform;

  function serve<Request extends { readonly access: Plain<TopicAccess> }, Value>(
    rpc: Rpc<Request, { readonly results: readonly Value[] }>,
    { operation, quotas = [] }: { readonly operation: Operation; readonly quotas?: readonly ClientQuotaKey[] },
    handle: (request: Request, call: RecordCall) => Promise<readonly Result<NoInfer<Value>>[]>,
  ): void {
    host.unary(rpc.method, async (bytes, { trace }) => {
      const startMs = clock.monotonicMs();
      const request = rpc.decodeRequest(bytes);
      const { topicId, principal } = request.access;
      const topic = broker.image().topicById(topicId)?.name;
      if (topic === undefined) return failure('UNKNOWN_TOPIC_ID', `the broker does not know topic id ${topicId}`);
      const denial = authorizer.access(broker.image(), request.access, rpc.method).denial(operation, 'TOPIC', topic);
      if (denial !== undefined) return failure(denial, `${principal} has no ${operation} access to topic '${topic}'`);
      const charge: RecordCall['charge'] = (quota, amount) =>
        broker.throttle.charge({ principal, clientId: CLIENT_ID }, quota, amount);
      // The gateway's connection is shared by all its callers, so it cannot be muted as a Kafka client's is.
      for (const quota of [...quotas, 'request_percentage'] as const) {
        const waitMs = charge(quota, 0);
        if (waitMs > 0)
          return failure('THROTTLING_QUOTA_EXCEEDED', `${principal} exceeded ${quota}; retry in ${waitMs} ms`);
      }
      const results = handle(request, { broker, topic, topicId, trace, charge });
      charge('request_percentage', (clock.monotonicMs() - startMs) / 10);
      return success(rpc.encodeResponse({ results: (await results).map(partitionResult) }));
    });
  }

  serve(brokerRecordRpcs.getLogRanges, { operation: 'DESCRIBE' }, getLogRanges);
  serve(brokerRecordRpcs.appendBatches, { operation: 'WRITE', quotas: ['producer_byte_rate'] }, appendBatches);
  serve(brokerRecordRpcs.readBatches, { operation: 'READ', quotas: ['consumer_byte_rate'] }, readBatches);
  serve(brokerRecordRpcs.advanceLogStarts, { operation: 'DELETE' }, advanceLogStarts);
}

/** A failed partition has only the field `failure`. */
function partitionResult<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value;
  return { failure: { errorCode: errorCode(result.error.code), message: result.error.message } } as Value;
}

function failed(error: ErrorName, message = errorInfo(error).text): Result<never> {
  return failure(error, message);
}

const getLogRanges: Handler<typeof brokerRecordRpcs.getLogRanges> = async (request, { broker, topic, topicId }) => {
  const { partitions, readCommitted, timestamp } = request;
  const common = {
    topicId,
    currentLeaderEpoch: NO_EPOCH,
    isolation: requestedIsolation(readCommitted),
    deadlineMs: broker.platform.clock.monotonicMs() + REMOTE_SEARCH_MS,
  };
  const lookUp = (spec: OffsetSpec): Promise<readonly OffsetQueryResult[]> => {
    const queries = partitions.map((partition) => ({ ...common, spec, topicPartition: { topic, partition } }));
    return new Promise((resolve) => broker.replicaManager.listOffsets(queries, resolve));
  };
  const specs: OffsetSpec[] = timestamp === undefined ? ['earliest', 'latest'] : ['earliest', 'latest', timestamp];
  const found = await Promise.all(specs.map(lookUp));
  return partitions.map((partition, index) => {
    const lookups = found.flatMap((each) => each[index] ?? []);
    const error = lookups.find((each) => each.error !== 'NONE')?.error;
    if (error !== undefined) return failed(error);
    const [start = 0, end = 0, at = -1] = lookups.map((each) => each.offset);
    const newest = broker.replicaManager.maxTimestamp({ topic, partition });
    // A producer may set any timestamp, but the RPC carries only safe integers that are not negative.
    const maxTimestamp = newest === undefined ? undefined : Math.max(0, Math.min(newest, Number.MAX_SAFE_INTEGER));
    return success({ start: offset(start), end: offset(end), atTimestamp: offset(at < 0 ? end : at), maxTimestamp });
  });
};

const appendBatches: Handler<typeof brokerRecordRpcs.appendBatches> = async ({ batches, timeoutMs }, call) => {
  const { broker, topic, topicId, trace } = call;
  const rejection = isInternalTopic(topic)
    ? failure('INVALID_TOPIC_EXCEPTION', `cannot produce to internal topic '${topic}'`)
    : batches.map(({ batch }) => checkProducedFrame(batch)).find((framed) => !framed.ok);
  if (rejection !== undefined) return batches.map(() => rejection);
  for (const { batch } of batches) call.charge('producer_byte_rate', batch.length);
  const entries = batches.map((each) => ({
    topicPartition: { topic, partition: each.partition },
    topicId,
    batches: each.batch,
  }));
  const onWork = (ms: number): void => void call.charge('request_percentage', ms / 10);
  const outcomes = await new Promise<readonly AppendOutcome[]>((resolve) =>
    broker.replicaManager.append({ acks: -1, timeoutMs, entries, trace, onWork, onWaiting() {} }, resolve),
  );
  return outcomes.map(({ error, message, baseOffset, rejectedRecords }) =>
    error === 'NONE' ? success({ offset: baseOffset }) : failed(error, rejectedRecords?.[0]?.message ?? message),
  );
};

const readBatches: Handler<typeof brokerRecordRpcs.readBatches> = ({ offsets, readCommitted, maxBytes }, call) => {
  const { broker, topic, topicId } = call;
  const common = { topicId, maxBytes, currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
  const entries = offsets.map((at) => ({
    ...common,
    topicPartition: { topic, partition: at.partition },
    fetchOffset: at.offset,
  }));
  const stored = async (outcome: FetchOutcome, hasRecords: boolean) => {
    const { error, records, highWatermark, lastStableOffset, abortedTransactions: aborted } = outcome;
    if (error !== 'NONE') return failed(error, outcome.remoteMiss?.failure?.message);
    // The gateway takes a response without any records to mean that compaction has removed them.
    if (outcome.remoteMiss !== undefined && !hasRecords)
      return failed('OFFSET_NOT_AVAILABLE', 'the records have not arrived from the object store yet');
    call.charge('consumer_byte_rate', records.length);
    const end = offset(readCommitted ? lastStableOffset : highWatermark);
    const batches = await loadRecords(outcome);
    return batches.ok ? success({ batches: batches.value, end, aborted }) : batches;
  };
  const request = {
    entries,
    maxBytes,
    minBytes: 0,
    maxWaitMs: REMOTE_READ_MS,
    isolation: requestedIsolation(readCommitted),
  };
  // Lazy records are read inside the callback, before retention or truncation can remove them.
  return new Promise((resolve) =>
    broker.replicaManager.fetch({ ...request, onResumed: undefined }, (outcomes) => {
      const hasRecords = outcomes.some(({ records }) => records.length > 0);
      resolve(Promise.all(outcomes.map((outcome) => stored(outcome, hasRecords))));
    }),
  );
};

const advanceLogStarts: Handler<typeof brokerRecordRpcs.advanceLogStarts> = async (
  { offsets, validateOnly },
  { broker, topic },
) => {
  const { replicaManager, platform } = broker;
  const deadlineMs = platform.clock.monotonicMs() + DELETION_TIMEOUT_MS;
  const results = offsets.map(async ({ partition, offset: before }) => {
    const deletion = checkedDeletion(broker.image(), broker.config, topic, partition, before);
    if (!deletion.ok || validateOnly) return deletion.ok ? success({ offset: before }) : deletion;
    const deleted = replicaManager.deleteRecords(deletion.value);
    const start = deleted.ok ? await replicaManager.awaitLowWatermark(deleted.value, deadlineMs) : deleted;
    return start.ok ? success({ offset: start.value }) : start;
  });
  return Promise.all(results);
};

function requestedIsolation(readCommitted: boolean): 'committed' | 'uncommitted' {
  return readCommitted ? 'committed' : 'uncommitted';
}
