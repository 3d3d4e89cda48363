import type { MetadataImage } from '@milena/metadata';
import { offsetForLeaderEpochRpc, replicaFetchRpc } from '@milena/cluster-protocol';
import { MalformedInput, type LazyBytes } from '@milena/bytes';
import { failure, invariant, success, type ErrorName, type Offset, type Result, type Uuid } from '@milena/model';
import type { ChannelStream, Clock, Counter, Logger, ServiceHost, StreamHandlers, Tracer } from '@milena/platform';
import type {
  ReplicaEpochEndRequest,
  ReplicaEpochEndResponse,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '@milena/replication';
import { epochEnd } from '../partition/epoch-end';
import type { FollowerSessions } from './follower-sessions';
import { FollowerSession, PARTITIONS_WITH_RECORDS_MAX } from './follower-session';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { DelayedOperation } from '../purgatory/purgatory';
import { ReadArena } from './read-arena';
import type { ReplicationThrottles } from '../throttle/replication-throttles';
import { LeaderFetchSpans } from './leader-fetch-spans';
import type { TracedAppends } from '../tracing/traced-appends';

const IDLE_RECHECK_MS_MAX = 2_000;
const NO_ERROR = ['NONE', ''] as const;

export interface ReplicaServiceOptions {
  readonly clusterId: Uuid;
  readonly hosted: HostedPartitions;
  readonly followers: FollowerSessions;
  readonly throttles: ReplicationThrottles;
  /** Whether a new high watermark ends a follower's long poll, because consumers read from followers (KIP-392). */
  readonly propagatesHighWatermark: boolean;
  /** `replica.lag.time.max.ms` */
  readonly lagTimeMaxMs: number;
  readonly clock: Clock;
  readonly image: () => MetadataImage;
  readonly logger: Logger;
  readonly tracer: Tracer;
  readonly tracedAppends: TracedAppends;
  /** Counts the bytes of record batches sent to followers. */
  readonly bytesOut: Counter;
  /** Runs `work`, deferring the completion of delayed fetches until it has finished. */
  readonly together: (work: () => void) => void;
}

/**
 * Registers `ReplicaService`, which serves followers on the inter-broker listener. Call it before the host starts
 * listening.
 */
export function serveReplicas(serviceHost: ServiceHost, options: ReplicaServiceOptions): void {
  const arena = new ReadArena();
  serviceHost.stream(replicaFetchRpc.method, (stream) => new FollowerStream(stream, options, arena));
  serviceHost.unary(offsetForLeaderEpochRpc.method, (bytes) =>
    Promise.resolve(handleOffsetForLeaderEpoch(bytes, options)),
  );
}

/** Returns the error for a follower's entire request: a wrong cluster id, an unknown broker or a stale broker epoch. */
function requestError(
  { clusterId, image }: ReplicaServiceOptions,
  request: { readonly clusterId: Uuid; readonly replicaId: number; readonly brokerEpoch: Offset },
): readonly [ErrorName, string] | undefined {
  if (request.clusterId !== clusterId)
    return ['INCONSISTENT_CLUSTER_ID', `Cluster id mismatch: the leader belongs to cluster ${clusterId}.`];
  const broker = image().broker(request.replicaId);
  if (broker === undefined)
    return ['BROKER_ID_NOT_REGISTERED', `Broker ${request.replicaId} is not registered in the leader's metadata.`];
  // A larger broker epoch is accepted: it only means that this broker's metadata is behind. After a change of mode
  // the new epoch may be lower, and the follower retries until this broker has its registration.
  if (request.brokerEpoch < broker.epoch) {
    return ['STALE_BROKER_EPOCH', `Stale broker epoch: broker ${broker.id} is registered with epoch ${broker.epoch}.`];
  }
  return undefined;
}

/** The leader's side of one follower's fetch stream. At most one request is delayed; the next request completes it. */
class FollowerStream implements StreamHandlers {
  #parked: DelayedOperation | undefined;
  #isOpen = true;
  readonly #session: FollowerSession;
  readonly #spans: LeaderFetchSpans | undefined;
  readonly #lend: (bytes: number) => Buffer;
  #wokenMs = -Infinity;

  constructor(
    private readonly stream: ChannelStream,
    private readonly options: ReplicaServiceOptions,
    /** Shared by all streams, which is safe because a response is read and encoded synchronously. */
    arena: ReadArena,
  ) {
    this.#lend = stream.lend ?? arena.lend;
    this.#session = new FollowerSession({
      ...options,
      defersLargeBatch: stream.sendParts !== undefined,
      sendsFileRanges: stream.sendsFileRanges === true,
      onReadable: () => this.#parked?.forceComplete(),
    });
    this.#spans = options.tracer.isOn
      ? new LeaderFetchSpans({ ...options, isFramed: stream.isFramed === true })
      : undefined;
    options.followers.open.add(this.#session);
  }

  onMessage(message: Uint8Array): void {
    const request = replicaFetchRpc.decodeRequest(message);
    this.#parked?.forceComplete();
    this.#spans?.requestReceived(request);
    const error = requestError(this.options, request);
    if (error !== undefined) {
      this.#session.clear();
      this.#send(request, [], error);
      return;
    }
    this.options.together(() => this.#fetch(request));
  }

  onClosed(): void {
    this.#isOpen = false;
    this.options.followers.open.delete(this.#session);
    this.#parked?.forceComplete();
    this.stream.end();
  }

  #fetch(request: ReplicaFetchRequest): void {
    const session = this.#session;
    const notHosted = session.updatePositions(request);
    session.dropStalled(request);
    this.#wakeAllIfDue();
    session.acknowledgePositions(request);
    const read = session.read(request, this.#lend);
    let missingBytes = request.minBytes;
    let withRecords = 0;
    let isDecided = false;
    for (const { result } of read) {
      missingBytes -= result.records.length;
      if (result.records.length > 0) withRecords += 1;
      isDecided ||= result.error !== 'NONE' || result.divergingEpoch !== undefined;
    }
    isDecided ||= withRecords >= PARTITIONS_WITH_RECORDS_MAX;
    const isAwaited =
      (this.options.propagatesHighWatermark && session.hasNewHighWatermark(read)) ||
      session.isJoiningEmptyPartition(request, read);
    if (request.maxWaitMs === 0 || missingBytes <= 0 || isDecided || isAwaited || notHosted.length > 0) {
      this.#send(request, session.takeChangedResults(read).concat(notHosted));
      return;
    }
    this.#parked = this.options.followers.parked.park([session], { missingBytes, waitMs: request.maxWaitMs }, () => {
      this.#parked = undefined;
      if (this.#isOpen) this.#send(request, session.takeChangedResults(session.read(request, this.#lend)));
    });
  }

  /**
   * Periodically revisits idle partitions, so that the follower still counts as caught up and rejoins an ISR from which
   * it was removed.
   */
  #wakeAllIfDue(): void {
    const { clock, lagTimeMaxMs } = this.options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#wokenMs < Math.min(IDLE_RECHECK_MS_MAX, lagTimeMaxMs / 4)) return;
    this.#wokenMs = nowMs;
    this.#session.wakeAll();
  }

  #send(
    { replicaId }: ReplicaFetchRequest,
    partitions: readonly ReplicaFetchResult<Buffer | LazyBytes>[],
    rejection?: readonly [ErrorName, string],
  ): void {
    const [error, errorMessage] = rejection ?? NO_ERROR;
    if (error !== 'NONE')
      this.options.logger.warn('rejected replica fetch request from follower', { replicaId, error, errorMessage });
    const tracedBatches = this.#spans?.responding(replicaId, partitions);
    this.options.bytesOut.add(partitions.reduce((sum, { records }) => sum + records.length, 0));
    const response = { error, errorMessage, partitions, keepsPositions: error === 'NONE', tracedBatches };
    if (isInMemory(response)) return this.stream.send(replicaFetchRpc.encodeResponse(response, this.stream.lend));
    invariant(this.stream.sendParts !== undefined, 'records are lazy only for a stream that can send them');
    this.stream.sendParts(replicaFetchRpc.encodeResponseParts(response));
  }
}

function isInMemory(response: ReplicaFetchResponse<Buffer | LazyBytes>): response is ReplicaFetchResponse {
  return response.partitions.every(({ records }) => Buffer.isBuffer(records));
}

function handleOffsetForLeaderEpoch(bytes: Uint8Array, options: ReplicaServiceOptions): Result<Uint8Array> {
  let request: ReplicaEpochEndRequest;
  try {
    request = offsetForLeaderEpochRpc.decodeRequest(bytes);
  } catch (error) {
    if (error instanceof MalformedInput) return failure('INVALID_REQUEST', error.message);
    throw error;
  }
  const rejected = requestError(options, request);
  if (rejected !== undefined) return failure(...rejected);
  const responses = request.queries.map((query): ReplicaEpochEndResponse['responses'][number] => {
    const { topicId, partition: index } = query;
    const partition = options.hosted.byId(topicId, index);
    const unknown = { topicId, partition: index, leaderEpoch: -1, endOffset: -1 };
    if (partition === undefined) return { ...unknown, error: 'UNKNOWN_TOPIC_ID' };
    const { error, leaderEpoch, endOffset } = epochEnd(partition, {
      ...query,
      topicPartition: partition.topicPartition,
    });
    const committed = error === 'NONE' && { highWatermark: partition.highWatermark };
    return { topicId, partition: index, error, leaderEpoch, endOffset, ...committed };
  });
  return success(offsetForLeaderEpochRpc.encodeResponse({ responses }));
}
