import { Client, connectivityState, Metadata, type ChannelOptions } from '@grpc/grpc-js';
import { endpointText, type Endpoint } from '@milena/model';
import type {
  CallOptions,
  Channel,
  ChannelFailure,
  ChannelStream,
  PauseGrace,
  StreamHandlers,
  UnaryOutcome,
} from '@milena/platform';
import type { ObserveCall } from './call-instruments';
import { CANCELLED, channelFailure } from './channel-failure';
import { clientCredentials, type ClientTls } from './client-credentials';
import { openClientStream, type ClientStreamSettings } from './client-stream';
import type { GrpcOnlyPeers } from './framed/grpc-only-peers';
import { openFramedStream } from './framed/open-framed-stream';
import { Handshakes } from './handshakes';
import { CALL_ID_KEY } from './incoming-call-id';
import { METADATA_OFFSET_KEY } from './incoming-metadata-offset';
import { deserializeBytes, serializeBytes } from './pass-through';
import type { RequestCounts } from './request-counts';
import { startResponseTimeout } from './response-timeout';

/**
 * Maximum call timeout: 24 days. Node fires a timer of more than 2^31 - 1 ms immediately. A gRPC server rounds the
 * deadline up to seconds before it sets its timer, so 2^31 - 1 ms is too long as well.
 */
const TIMEOUT_MS_MAX = 24 * 24 * 3_600_000;

/** The settings and state that all channels of a connector share. */
export interface GrpcChannelSettings {
  readonly tls: ClientTls | undefined;
  readonly channelOptions: ChannelOptions;
  readonly observe: ObserveCall;
  readonly requests: RequestCounts;
  readonly grpcOnly: GrpcOnlyPeers;
  readonly connectTimeoutMs: number;
  readonly pauseGrace: PauseGrace;
  readonly maxQueuedBytes: number;
  readonly maxReceiveBytes: number;
}

/** The value of `grpc-timeout`, which has at most eight digits (gRPC over HTTP/2). */
function timeoutHeader(timeoutMs: number): string {
  const wholeMs = Math.max(1, Math.ceil(timeoutMs));
  return wholeMs < 1e8 ? `${wholeMs}m` : `${Math.ceil(wholeMs / 1000)}S`;
}

function callMetadata({ timeoutMs, trace, callId, metadataOffset }: CallOptions): Metadata {
  const metadata = new Metadata();
  // The `deadline` option of grpc-js would set this header too, but also a timer; see `startResponseTimeout`.
  metadata.set('grpc-timeout', timeoutHeader(timeoutMs));
  if (trace !== undefined) metadata.set('traceparent', trace.traceparent);
  if (callId !== undefined) metadata.set(CALL_ID_KEY, callId);
  if (metadataOffset !== undefined) metadata.set(METADATA_OFFSET_KEY, String(metadataOffset));
  return metadata;
}

/**
 * A channel over a grpc-js client. The channel discards a client whose connection was refused, was lost or timed out;
 * the next call creates a new client, which resolves the peer's name again. This lets the caller decide when to retry.
 * grpc-js itself would fail calls with the old error until its reconnect backoff expires, keep waiting for a hanging
 * connection attempt, or connect to a stale address (it resolves at most every 30 s).
 *
 * Once the peer has begun to respond, the handshakes get `connectTimeoutMs` as in Kafka, whatever the timeout of the
 * call. They take several round trips, so short calls such as heartbeats would otherwise never reach a slow peer.
 */
export class GrpcChannel implements Channel {
  readonly #cancels = new Set<() => void>();
  #client: Client | undefined;
  /** The URI that the connections of `#client` require in the server's certificate. */
  #serverUri: string | undefined;
  /** The handshakes of `#client`, until its first response. */
  #handshakes: Handshakes | undefined;
  #closed = false;

  constructor(
    readonly endpoint: Endpoint,
    readonly settings: GrpcChannelSettings,
  ) {}

  async unary(method: string, request: Uint8Array, options: CallOptions): Promise<UnaryOutcome> {
    const call = this.#observe(method, true, options);
    this.settings.requests(method).add(1);
    const timeoutMs = Math.min(options.timeoutMs, TIMEOUT_MS_MAX);
    const traced = { ...options, timeoutMs, ...(call.trace && { trace: call.trace }) };
    const outcome = await this.#grpcUnary(method, request, traced);
    call.end(outcome.ok ? undefined : outcome.error);
    return outcome;
  }

  #mayFrame(): boolean {
    return !this.#closed && !this.settings.grpcOnly.has(this.endpoint);
  }

  #grpcUnary(method: string, request: Uint8Array, options: CallOptions): Promise<UnaryOutcome> {
    const { timeoutMs } = options;
    return new Promise((resolve) => {
      const client = this.#currentClient(method);
      if (!(client instanceof Client)) return resolve({ ok: false, error: client });
      const finish = (outcome: UnaryOutcome): void => {
        if (!this.#cancels.delete(cancel)) return;
        cancelTimeout();
        if (outcome.ok || outcome.error.reason === 'status') this.#responded(client);
        else this.#dropIfBroken(client, outcome.error);
        resolve(outcome);
      };
      const abort = (error: ChannelFailure): void => {
        finish({ ok: false, error });
        unary.cancel();
      };
      const cancel = (): void => abort(CANCELLED);
      const unary = client.makeUnaryRequest(
        method,
        serializeBytes,
        deserializeBytes,
        request,
        callMetadata(options),
        (error, value) =>
          finish(
            error === null
              ? { ok: true, value: value ?? new Uint8Array() }
              : { ok: false, error: channelFailure(error) },
          ),
      );
      const cancelTimeout = startResponseTimeout(timeoutMs, this.settings.pauseGrace, () => {
        const missing = this.isConnected ? 'response' : 'connection';
        abort({ reason: 'timeout', message: `no ${missing} within ${Math.round(timeoutMs)} ms` });
      });
      this.#cancels.add(cancel);
    });
  }

  openStream(method: string, handlers: StreamHandlers): ChannelStream {
    const call = this.#observe(method, false);
    const observed: StreamHandlers = {
      onMessage: (message) => handlers.onMessage(message),
      onClosed: (failure) => {
        this.#cancels.delete(cancel);
        call.end(failure);
        handlers.onClosed(failure);
      },
    };
    const settings = { ...this.settings, requests: this.settings.requests(method) };
    const stream =
      handlers.borrowsMessages === true && this.#mayFrame()
        ? openFramedStream({ ...settings, endpoint: this.endpoint, method }, observed)
        : this.#openGrpcStream(method, observed, settings);
    const cancel = (): void => stream.cancel();
    this.#cancels.add(cancel);
    return stream;
  }

  #openGrpcStream(method: string, handlers: StreamHandlers, settings: ClientStreamSettings): ChannelStream {
    const client = this.#currentClient(method);
    if (!(client instanceof Client)) {
      setImmediate(() => handlers.onClosed(client));
      return { send() {}, end() {}, cancel() {}, lend: undefined, sendParts: undefined };
    }
    const onMessage = (message: Uint8Array): void => {
      this.#responded(client);
      handlers.onMessage(message);
    };
    const onClosed = (failure: ChannelFailure | undefined): void => {
      if (failure !== undefined) this.#dropIfBroken(client, failure);
      handlers.onClosed(failure);
    };
    const call = client.makeBidiStreamRequest(method, serializeBytes, deserializeBytes, new Metadata());
    return openClientStream(call, { ...handlers, onMessage, onClosed }, settings);
  }

  get isConnected(): boolean {
    return this.#client !== undefined && stateOf(this.#client) === connectivityState.READY;
  }

  get isConnecting(): boolean {
    return this.#handshakes?.areInProgress === true;
  }

  close(): void {
    this.#closed = true;
    for (const cancel of [...this.#cancels]) cancel();
    if (this.#client !== undefined) this.#drop(this.#client);
  }

  /** Returns the client to use, or a failure if the channel is closed or grpc-js cannot parse the endpoint's host. */
  #currentClient(method: string): Client | ChannelFailure {
    if (this.#closed) return CANCELLED;
    const serverUri = this.settings.tls?.serverUri?.(method, this.endpoint);
    if (this.#client !== undefined && (hasFailed(this.#client) || serverUri !== this.#serverUri))
      this.#drop(this.#client);
    this.#serverUri = serverUri;
    try {
      this.#client ??= this.#createClient(method);
      return this.#client;
    } catch (error) {
      // The host may come from a peer. A malformed host is treated like one that does not resolve.
      return { reason: 'timeout', message: error instanceof Error ? error.message : String(error) };
    }
  }

  #createClient(method: string): Client {
    const { tls, channelOptions, connectTimeoutMs } = this.settings;
    const handshakes = new Handshakes(connectTimeoutMs, () => {
      if (!this.isConnected) this.#drop(client);
    });
    const credentials = clientCredentials({ endpoint: this.endpoint, method }, tls, (socket) =>
      handshakes.accepted(socket),
    );
    const client = new Client(endpointText(this.endpoint), credentials, channelOptions);
    this.#handshakes = handshakes;
    return client;
  }

  #observe(method: string, traced: boolean, options?: CallOptions): ReturnType<ObserveCall> {
    const attributes = { 'server.address': this.endpoint.host, 'server.port': this.endpoint.port };
    return this.settings.observe({
      method,
      traced,
      parent: options?.trace,
      clientSpan: options?.clientSpan,
      attributes,
    });
  }

  /**
   * Discards the client after a connection failure. A connection attempt that outlasts a call's timeout may never
   * succeed.
   */
  #dropIfBroken(client: Client, { reason }: ChannelFailure): void {
    const hangs = reason === 'timeout' && !this.isConnected && !this.isConnecting;
    if (reason === 'refused' || reason === 'reset' || hangs) this.#drop(client);
  }

  #responded(client: Client): void {
    if (client !== this.#client) return;
    this.#handshakes?.end();
    this.#handshakes = undefined;
  }

  #drop(client: Client): void {
    if (client !== this.#client) return;
    const isPending = stateOf(client) === connectivityState.CONNECTING;
    const handshakes = this.#handshakes;
    this.#client = undefined;
    this.#handshakes = undefined;
    client.close();
    if (isPending) handshakes?.abort();
    else handshakes?.end();
  }
}

function stateOf(client: Client): connectivityState {
  return client.getChannel().getConnectivityState(false);
}

/**
 * Whether the client lost its connection, or its handshakes failed, between calls. Once it has made a call, it becomes
 * idle only by losing its connection.
 */
function hasFailed(client: Client): boolean {
  const state = stateOf(client);
  return state === connectivityState.IDLE || state === connectivityState.TRANSIENT_FAILURE;
}
