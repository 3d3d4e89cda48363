import { MalformedInput } from '@milena/bytes';
import { failure, LruCache, randomUuid, success, ZERO_UUID, type Result, type Uuid } from '@milena/model';
import type { CompressionCodec } from '@milena/platform';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import { readMetricsData } from './metrics-data';
import { MetricSubscriptions, type MetricSubscription, type TelemetryClient } from './metric-subscription';
import { PushedMetrics } from './pushed-metrics';

/** The contents of a PushTelemetry request. */
export interface MetricsPush {
  readonly instanceId: Uuid;
  readonly subscriptionId: number;
  readonly isLast: boolean;
  /** Kafka's id of the compression codec; 0 for none. */
  readonly compressionType: number;
  readonly metrics: Buffer;
}

/** The connection and client id of a telemetry request. */
export interface TelemetryCaller {
  readonly connection: ClientConnection;
  readonly clientId: string | null;
}

/** A client's subscription together with its client instance id. */
export interface AssignedSubscription extends MetricSubscription {
  readonly instanceId: Uuid;
}

interface ClientInstance {
  requestedMs: number;
  pushedMs: number;
  intervalMs: number;
  /**
   * Set for a new client and after UNKNOWN_SUBSCRIPTION_ID: the client may request its subscription without waiting for
   * the interval.
   */
  mayRequest: boolean;
  hasEnded: boolean;
}

/** Compression codecs that clients may use, by Kafka's id, in order of preference. */
const CODECS: ReadonlyMap<number, CompressionCodec> = new Map([
  [4, 'zstd'],
  [3, 'lz4'],
  [1, 'gzip'],
  [2, 'snappy'],
]);
/** The compression types that GetTelemetrySubscriptions reports as accepted. */
export const ACCEPTED_COMPRESSION_TYPES: readonly number[] = [...CODECS.keys()];
/** Maximum number of tracked client instances. Beyond it the oldest is evicted, which resets its throttling. */
const INSTANCES_MAX = 10_000;
/** Maximum decompressed size of a push, as a multiple of `telemetry.max.bytes`. */
const DECOMPRESSION_RATIO_MAX = 4;
/** A client's metrics expire after this many push intervals without a push. */
const MISSED_PUSHES = 3;

/** Manages client telemetry (KIP-714): assigns subscriptions, enforces push intervals and stores pushed metrics. */
export class ClientTelemetry {
  readonly #subscriptions: MetricSubscriptions;
  readonly #pushed: PushedMetrics;
  readonly #instances = new LruCache<Uuid, ClientInstance>(INSTANCES_MAX);
  /**
   * Client software by connection. Keyed by the `closed` signal, because authentication replaces the connection object.
   */
  readonly #software = new WeakMap<ClientConnection['closed'], { readonly name: string; readonly version: string }>();

  constructor(private readonly broker: BrokerContext) {
    this.#subscriptions = new MetricSubscriptions(broker.image);
    this.#pushed = new PushedMetrics(broker.platform.meter, () => this.#nowMs());
  }

  /** Maximum size of a push in bytes (`telemetry.max.bytes`). */
  get pushBytesMax(): number {
    return this.broker.config.server.number('telemetry.max.bytes');
  }

  /** Whether the cluster has a client metrics subscription. */
  get hasSubscriptions(): boolean {
    return this.#subscriptions.all(this.#nowMs()).length > 0;
  }

  /** Records the software name and version that a client sent in ApiVersions. */
  recordSoftware(connection: ClientConnection, name: string, version: string): void {
    this.#software.set(connection.closed, { name, version });
  }

  /**
   * Returns a client's subscription, and assigns a client instance id if it has none. Fails with
   * THROTTLING_QUOTA_EXCEEDED if the client requests it too often.
   */
  subscribe(instanceId: Uuid, caller: TelemetryCaller): Result<AssignedSubscription> {
    const { random } = this.broker.platform;
    const id = instanceId === ZERO_UUID ? randomUuid((count) => random.bytes(count)) : instanceId;
    const nowMs = this.#nowMs();
    const instance = this.#instance(id);
    const lastMs = Math.max(instance.requestedMs, instance.pushedMs);
    if (!instance.mayRequest && nowMs - lastMs < instance.intervalMs) return tooOften();
    const subscription = this.#subscriptions.of(this.#identity(id, caller), nowMs);
    Object.assign(instance, { requestedMs: nowMs, mayRequest: false, intervalMs: subscription.intervalMs });
    return success({ ...subscription, instanceId: id });
  }

  /** Stores the metrics that a client pushes. The first push may come at any time, because clients add jitter to it. */
  async push(push: MetricsPush, caller: TelemetryCaller): Promise<Result<null>> {
    const { instanceId, subscriptionId, isLast, metrics } = push;
    if (instanceId === ZERO_UUID) return failure('INVALID_REQUEST', 'the client instance id must not be zero');
    const nowMs = this.#nowMs();
    const instance = this.#instance(instanceId);
    if (instance.hasEnded) return failure('INVALID_REQUEST', 'the client has already sent its terminating push');
    const isFirst = instance.requestedMs > instance.pushedMs;
    if (!isLast && !isFirst && nowMs - instance.pushedMs < instance.intervalMs) return tooOften();
    Object.assign(instance, { pushedMs: nowMs, hasEnded: isLast });
    const subscription = this.#subscriptions.of(this.#identity(instanceId, caller), nowMs);
    if (subscription.id !== subscriptionId) {
      instance.mayRequest = true;
      return failure('UNKNOWN_SUBSCRIPTION_ID', 'the subscription has changed');
    }
    if (metrics.length > this.pushBytesMax) return failure('TELEMETRY_TOO_LARGE', `${metrics.length} bytes`);
    const data = await this.#decompress(push);
    if (!data.ok) return data;
    return this.#store(data.value, { instanceId, clientId: caller.clientId ?? '' }, subscription.intervalMs);
  }

  async #decompress({ compressionType, metrics }: MetricsPush): Promise<Result<Buffer>> {
    if (compressionType === 0) return success(metrics);
    const codec = CODECS.get(compressionType);
    if (codec === undefined)
      return failure('UNSUPPORTED_COMPRESSION_TYPE', `unknown compression type ${compressionType}`);
    const bytesMax = this.pushBytesMax * DECOMPRESSION_RATIO_MAX;
    const opened = await this.broker.platform.compressor.decompress(codec, metrics, bytesMax);
    return typeof opened === 'string'
      ? failure('INVALID_RECORD', `failed to decompress the metrics: ${opened}`)
      : success(opened);
  }

  #store(data: Buffer, client: { instanceId: Uuid; clientId: string }, intervalMs: number): Result<null> {
    try {
      const samples = readMetricsData(data, this.#pushed.capacityFor(client.instanceId));
      this.#pushed.replace(client, samples, intervalMs * MISSED_PUSHES);
      return success(null);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return failure('INVALID_RECORD', error.message);
    }
  }

  #instance(id: Uuid): ClientInstance {
    const known = this.#instances.peek(id);
    if (known !== undefined) return known;
    const instance = { requestedMs: -Infinity, pushedMs: -Infinity, intervalMs: 0, mayRequest: true, hasEnded: false };
    this.#instances.set(id, instance);
    return instance;
  }

  #identity(instanceId: Uuid, { connection, clientId }: TelemetryCaller): TelemetryClient {
    const { name, version } = this.#software.get(connection.closed) ?? { name: '', version: '' };
    const portAt = connection.remoteAddress.lastIndexOf(':');
    return {
      client_id: clientId ?? '',
      client_instance_id: instanceId,
      client_software_name: name,
      client_software_version: version,
      client_source_address: connection.remoteAddress.slice(0, portAt),
      client_source_port: connection.remoteAddress.slice(portAt + 1),
    };
  }

  #nowMs(): number {
    return this.broker.platform.clock.monotonicMs();
  }
}

function tooOften(): Result<never> {
  return failure('THROTTLING_QUOTA_EXCEEDED', 'the request arrived before the push interval elapsed');
}
