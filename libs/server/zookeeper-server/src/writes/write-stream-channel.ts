import { MalformedInput } from '@milena/bytes';
import { streamZnodeWritesRpc, writeZnodesRpc } from '@milena/cluster-protocol';
import { invariant, type Endpoint } from '@milena/model';
import {
  startRpcSpan,
  statusOf,
  type CallOptions,
  type Channel,
  type ChannelFailure,
  type ChannelStream,
  type Connector,
  type Platform,
  type StreamHandlers,
  type UnaryOutcome,
} from '@milena/platform';

const ENDED: ChannelFailure = { reason: 'reset', message: 'the controller ended the stream' };

type StreamPlatform = Pick<Platform, 'timers' | 'tracer'>;

/**
 * Returns a connector whose channels send the calls of `writeZnodesRpc` on a long-lived StreamZnodeWrites stream, one at
 * a time. They have the outcomes of unary calls, so the retries and the failover of an ActiveControllerChannel apply.
 */
export function streamingZnodeWrites(connector: Connector, platform: StreamPlatform): Connector {
  return {
    connect: (endpoint, purpose) => new WriteStreamChannel(connector.connect(endpoint, purpose), endpoint, platform),
  };
}

class WriteStreamChannel implements Channel {
  #stream: ChannelStream | undefined;
  /** Completes the call in flight on the stream; undefined if there is none. */
  #settle: ((outcome: UnaryOutcome) => void) | undefined;

  constructor(
    private readonly channel: Channel,
    private readonly endpoint: Endpoint,
    private readonly platform: StreamPlatform,
  ) {}

  get isConnected(): boolean {
    return this.channel.isConnected;
  }

  get isConnecting(): boolean {
    return this.channel.isConnecting === true;
  }

  unary(method: string, request: Uint8Array, options: CallOptions): Promise<UnaryOutcome> {
    return method === writeZnodesRpc.method
      ? this.#write(request, options)
      : this.channel.unary(method, request, options);
  }

  openStream(method: string, handlers: StreamHandlers): ChannelStream {
    return this.channel.openStream(method, handlers);
  }

  close(): void {
    this.channel.close();
  }

  async #write(request: Uint8Array, options: CallOptions): Promise<UnaryOutcome> {
    invariant(this.#settle === undefined, 'a write stream must have at most one call in flight');
    const { tracer } = this.platform;
    const { trace: parent } = options;
    const attributes = { 'server.address': this.endpoint.host, 'server.port': this.endpoint.port };
    const span = parent && startRpcSpan(tracer, streamZnodeWritesRpc.method, { kind: 'client', parent, attributes });
    const call = { request, callId: options.callId ?? '', traceparent: span?.context?.traceparent ?? '' };
    const outcome = await this.#exchange(streamZnodeWritesRpc.encodeRequest(call), options.timeoutMs);
    const error = outcome.ok ? undefined : outcome.error;
    span?.end(error?.failure?.code ?? error?.status ?? error?.reason);
    return outcome;
  }

  #exchange(message: Uint8Array, timeoutMs: number): Promise<UnaryOutcome> {
    return new Promise((resolve) => {
      const stream = (this.#stream ??= this.#open());
      const timer = this.platform.timers.after(timeoutMs, () => {
        // On the same stream, a late response would be taken for the response to the next call.
        stream.cancel();
        this.#lose({ reason: 'timeout', message: `no response within ${timeoutMs} ms` });
      });
      this.#settle = (outcome) => {
        timer.cancel();
        this.#settle = undefined;
        resolve(outcome);
      };
      stream.send(message);
    });
  }

  #open(): ChannelStream {
    const stream = this.channel.openStream(streamZnodeWritesRpc.method, {
      onMessage: (message) => {
        if (stream !== this.#stream) return;
        if (this.#settle === undefined) throw new MalformedInput('received a response with no request in flight');
        const result = streamZnodeWritesRpc.decodeResponse(message);
        this.#settle(result.ok ? result : { ok: false, error: statusOf(result.error) });
      },
      onClosed: (failure) => {
        if (stream === this.#stream) this.#lose(failure ?? ENDED);
      },
    });
    return stream;
  }

  /** Fails the call in flight, if any. The next call opens a new stream. */
  #lose(error: ChannelFailure): void {
    this.#stream = undefined;
    this.#settle?.({ ok: false, error });
  }
}
