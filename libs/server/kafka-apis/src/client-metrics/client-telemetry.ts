import { MalformedInput } from '@milena/bytes';
import { failure, randomUuid, success, ZERO_UUID, type Result, type Uuid } from '@milena/model';
import type { CompressionCodec } from '@milena/platform';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import { readMetricsData } from './metrics-data';
import { MetricSubscriptions, type MetricSubscription, type TelemetryClient } from './metric-subscription';
import { PushedMetrics } from './pushed-metrics';

/** What a client sends to be pushed. */
export interface MetricsPush {
  readonly instanceId: Uuid;
  readonly subscriptionId: number;
  readonly isLast: boolean;
  /** Kafka's number of a codec, 0 for none. */
  readonly compressionType: number;
  readonly metrics: Buffer;
}

/** Who asks, besides the id that it was given. */
export interface TelemetryCaller {
  readonly connection: ClientConnection;
  readonly clientId: string | null;
}

/** A client's subscription, and the id by which it is known. */
export interface AssignedSubscription extends MetricSubscription {
  readonly instanceId: Uuid;
}

interface ClientInstance {
  askedMs: number;
  pushedMs: number;
  intervalMs: number;
  /** It was told to ask again, so that it need not wait for that. */
  mayAsk: boolean;
  hasEnded: boolean;
}

/** Codecs that clients may use, by Kafka's numbers, the best first. */
const CODECS: ReadonlyMap<number, CompressionCodec> = new Map([
  [4, 'zstd'],
  [3, 'lz4'],
  [1, 'gzip'],
  [2, 'snappy'],
]);
/** What is accepted, as GetTelemetrySubscriptions tells it. */
export const ACCEPTED_COMPRESSION_TYPES: readonly number[] = [...CODECS.keys()];
/** Clients remembered; of more the one that came first is forgotten, and may then ask and push again at once. */
const INSTANCES_MAX = 10_000;
/** Metrics are texts that repeat, but a push opens to no more than this many times what may be sent. */
const OPENED_TIMES_MAX = 4;
/** A client that misses this many pushes is not there any more. */
const MISSED_PUSHES = 3;

/** The clients that are asked for their metrics: who may ask and push when, and what they pushed (KIP-714). */
export class ClientTelemetry {
  readonly #broker: BrokerContext;
  readonly #subscriptions: MetricSubscriptions;
  readonly #pushed: PushedMetrics;
  readonly #instances = new Map<Uuid, ClientInstance>();
  /** By what stays of a connection when it logs in. */
  readonly #software = new WeakMap<ClientConnection['closed'], { readonly name: string; readonly version: string }>();

  constructor(broker: BrokerContext) {
    this.#broker = broker;
    this.#subscriptions = new MetricSubscriptions(broker.image);
    this.#pushed = new PushedMetrics(broker.platform.meter, () => this.#nowMs());
  }

  /** Largest push, bytes. */
  get pushBytesMax(): number {
    return this.#broker.config.server.number('telemetry.max.bytes');
  }

  /** Remembers what a client said of itself when it connected. */
  noteSoftware(connection: ClientConnection, name: string, version: string): void {
    this.#software.set(connection.closed, { name, version });
  }

  /** What is wanted of a client; one that has no id yet is given one. THROTTLING_QUOTA_EXCEEDED when it asks too often. */
  subscribe(instanceId: Uuid, caller: TelemetryCaller): Result<AssignedSubscription> {
    const { random } = this.#broker.platform;
    const id = instanceId === ZERO_UUID ? randomUuid((count) => random.bytes(count)) : instanceId;
    const nowMs = this.#nowMs();
    const instance = this.#instance(id);
    const lastMs = Math.max(instance.askedMs, instance.pushedMs);
    if (!instance.mayAsk && nowMs - lastMs < instance.intervalMs) return tooOften();
    const subscription = this.#subscriptions.of(this.#identity(id, caller), nowMs);
    Object.assign(instance, { askedMs: nowMs, mayAsk: false, intervalMs: subscription.intervalMs });
    return success({ ...subscription, instanceId: id });
  }

  /** Takes in what a client measured; its first push may come at any time, because clients spread theirs. */
  async push(push: MetricsPush, caller: TelemetryCaller): Promise<Result<null>> {
    const { instanceId, subscriptionId, isLast, metrics } = push;
    if (instanceId === ZERO_UUID) return failure('INVALID_REQUEST', 'a client has an id');
    const nowMs = this.#nowMs();
    const instance = this.#instance(instanceId);
    if (instance.hasEnded) return failure('INVALID_REQUEST', 'the client has pushed for the last time');
    const isFirst = instance.askedMs > instance.pushedMs;
    if (!isLast && !isFirst && nowMs - instance.pushedMs < instance.intervalMs) return tooOften();
    Object.assign(instance, { pushedMs: nowMs, hasEnded: isLast });
    const subscription = this.#subscriptions.of(this.#identity(instanceId, caller), nowMs);
    if (subscription.id !== subscriptionId) {
      instance.mayAsk = true;
      return failure('UNKNOWN_SUBSCRIPTION_ID', 'something else is wanted now');
    }
    if (metrics.length > this.pushBytesMax) return failure('TELEMETRY_TOO_LARGE', `${metrics.length} bytes`);
    const data = await this.#opened(push);
    if (!data.ok) return data;
    return this.#keep(data.value, { instanceId, clientId: caller.clientId ?? '' }, subscription.intervalMs);
  }

  async #opened({ compressionType, metrics }: MetricsPush): Promise<Result<Buffer>> {
    if (compressionType === 0) return success(metrics);
    const codec = CODECS.get(compressionType);
    if (codec === undefined) return failure('UNSUPPORTED_COMPRESSION_TYPE', `there is no codec ${compressionType}`);
    const bytesMax = this.pushBytesMax * OPENED_TIMES_MAX;
    const opened = await this.#broker.platform.compressor.decompress(codec, metrics, bytesMax);
    return typeof opened === 'string' ? failure('INVALID_RECORD', `the metrics are ${opened}`) : success(opened);
  }

  #keep(data: Buffer, client: { instanceId: Uuid; clientId: string }, intervalMs: number): Result<null> {
    try {
      const samples = readMetricsData(data, this.#pushed.roomFor(client.instanceId));
      this.#pushed.replace(client, samples, intervalMs * MISSED_PUSHES);
      return success(null);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return failure('INVALID_RECORD', error.message);
    }
  }

  #instance(id: Uuid): ClientInstance {
    const known = this.#instances.get(id);
    if (known !== undefined) return known;
    const [oldest] = this.#instances.keys();
    if (this.#instances.size >= INSTANCES_MAX && oldest !== undefined) this.#instances.delete(oldest);
    const instance = { askedMs: -Infinity, pushedMs: -Infinity, intervalMs: 0, mayAsk: true, hasEnded: false };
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
    return this.#broker.platform.clock.monotonicMs();
  }
}

function tooOften(): Result<never> {
  return failure('THROTTLING_QUOTA_EXCEEDED', 'the client does not keep to its interval');
}
