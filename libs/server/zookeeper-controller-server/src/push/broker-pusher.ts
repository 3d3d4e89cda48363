import { leaderAndIsrRpc, stopReplicaRpc, updateMetadataRpc } from '@milena/cluster-protocol';
import type { BrokerRegistration } from '@milena/metadata';
import type { Failure, Result } from '@milena/model';
import {
  sleep,
  withClientSpan,
  type Channel,
  type Connector,
  type Platform,
  type TraceContext,
} from '@milena/platform';
import { BrokerPushes, type ImageChange, type PushRequest } from '@milena/zookeeper-controller';
import { pushedOffset } from '../metadata-offsets';
import { PushTraces } from './push-traces';

/** A metadata change and the trace context of the request that caused it. */
export interface TracedChange extends ImageChange {
  readonly trace?: TraceContext;
}

export interface BrokerPusherOptions {
  readonly platform: Pick<Platform, 'timers' | 'logger' | 'tracer'>;
  readonly connector: Connector;
  readonly controllerId: number;
  /** Value of /controller_epoch. */
  readonly controllerEpoch: number;
  /** Set if the images are those of a KRaft quorum that migrates the cluster (KIP-866). */
  readonly isKraftController?: boolean;
  /** Value of `inter.broker.listener.name`. */
  readonly listenerName: string;
  /** Called when a broker rejects a push for any reason other than a stale broker epoch. */
  readonly onRejected: (failure: Failure) => void;
}

const RPCS = { LeaderAndIsr: leaderAndIsrRpc, UpdateMetadata: updateMetadataRpc, StopReplica: stopReplicaRpc } as const;
const ATTEMPT_MS = 5_000;
const RETRY_PAUSE_MS = 100;
/** Maximum number of changes queued for a slow broker. Beyond it, the queue is dropped and a full image is pushed. */
const WAITING_MAX = 100;

/** Pushes every change to one broker incarnation, one request at a time, retrying each until it gets a response. */
export class BrokerPusher {
  readonly traces: PushTraces;
  readonly #pushes: BrokerPushes;
  readonly #channel: Channel | undefined;
  #waiting: TracedChange[] = [];
  #isSending = false;
  #isClosed = false;

  constructor(
    private readonly broker: BrokerRegistration,
    private readonly options: BrokerPusherOptions,
  ) {
    const { connector, controllerId, controllerEpoch, listenerName, platform } = options;
    const route = { controllerId, controllerEpoch, brokerId: broker.id, brokerEpoch: broker.epoch };
    this.#pushes = new BrokerPushes(route, { omitsFeatures: options.isKraftController === true });
    this.traces = new PushTraces(platform.tracer, broker);
    const listener = broker.listeners.find(({ name }) => name === listenerName);
    if (listener === undefined) {
      platform.logger.warn('cannot push metadata: broker has no inter-broker listener', {
        broker: broker.id,
        missing: listenerName,
      });
    } else {
      this.#channel = connector.connect({ host: listener.host, port: listener.port }, 'control');
    }
  }

  push(change: TracedChange): void {
    if (this.#channel === undefined) return;
    if (this.#waiting.length >= WAITING_MAX) for (const dropped of this.#waiting.splice(0)) this.traces.remove(dropped);
    this.traces.add(change);
    this.#waiting.push(change);
    if (!this.#isSending) void this.#send(this.#channel);
  }

  close(): void {
    this.#isClosed = true;
    this.traces.abandon('cancelled');
    this.#channel?.close();
  }

  async #send(channel: Channel): Promise<void> {
    this.#isSending = true;
    for (let change = this.#waiting.shift(); change !== undefined; change = this.#waiting.shift()) {
      for (const request of this.#pushes.requests(change)) {
        const response = await this.#sendWithRetry(channel, request, change);
        if (this.#isClosed || response === undefined) return;
        if (response.ok) continue;
        if (response.error.code !== 'INVALID_RECORD' || request.isFull) return this.#handleRejection(response.error);
        this.options.platform.logger.warn('broker rejected a metadata delta; pushing the full image', {
          broker: this.broker.id,
          ...response.error,
        });
        this.#pushes.startOver();
        this.#waiting.unshift(change);
      }
      if (this.#waiting[0] !== change) this.traces.remove(change);
    }
    this.#isSending = false;
  }

  async #sendWithRetry(
    channel: Channel,
    request: PushRequest,
    change: TracedChange,
  ): Promise<Result<null> | undefined> {
    const rpc = RPCS[request.type];
    const { isKraftController, controllerEpoch } = this.options;
    const { metadataOffset } = request;
    const bytes = rpc.encodeRequest(
      isKraftController ? { ...request, metadataOffset: pushedOffset(metadataOffset, controllerEpoch) } : request,
    );
    this.traces.startRequest(change, rpc.method, request);
    while (!this.#isClosed) {
      const call = { timeoutMs: ATTEMPT_MS, ...withClientSpan(this.traces.span) };
      const outcome = await channel.unary(rpc.method, bytes, call);
      if (outcome.ok) {
        const response = rpc.decodeResponse(outcome.value);
        this.traces.responded(response.ok ? undefined : response.error.code);
        return response;
      }
      this.traces.attemptFailed(outcome.error.reason);
      const { platform } = this.options;
      platform.logger.debug('failed to push metadata to broker; retrying', {
        broker: this.broker.id,
        reason: outcome.error.message,
      });
      await sleep(platform.timers, RETRY_PAUSE_MS);
    }
    return undefined;
  }

  /** STALE_BROKER_EPOCH is not reported: the broker's new incarnation gets its own pusher once its znode is seen. */
  #handleRejection(failure: Failure): void {
    this.traces.abandon(failure.code);
    this.options.platform.logger.warn(
      'broker rejected metadata push; the controller resigns unless the error is STALE_BROKER_EPOCH',
      { broker: this.broker.id, ...failure },
    );
    if (failure.code !== 'STALE_BROKER_EPOCH') this.options.onRejected(failure);
  }
}
