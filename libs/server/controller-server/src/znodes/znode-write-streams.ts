import { MalformedInput } from '@milena/bytes';
import { streamZnodeWritesRpc } from '@milena/cluster-protocol';
import {
  incomingTrace,
  isCallId,
  startRpcSpan,
  type CallContext,
  type ChannelStream,
  type ServiceHost,
  type StreamHandlers,
  type Tracer,
  type UnaryHandler,
} from '@milena/platform';

interface WriteStream {
  readonly stream: ChannelStream;
  readonly context: CallContext;
  hasCallInFlight: boolean;
  /** Whether the shim has closed its half of the stream. */
  isClosed: boolean;
}

/**
 * Serves StreamZnodeWrites by passing each message to `writeZnodes`. A stream has at most one call in
 * flight, which bounds its memory; a caller that sends more loses the stream with INVALID_REQUEST.
 */
export class ZnodeWriteStreams {
  readonly #streams = new Set<WriteStream>();
  #isStopped = false;

  constructor(
    private readonly writeZnodes: UnaryHandler,
    private readonly tracer: Tracer,
  ) {}

  /** Registers the StreamZnodeWrites method. */
  serve(host: ServiceHost): void {
    host.stream(streamZnodeWritesRpc.method, (stream, context) =>
      this.#accept({ stream, context, hasCallInFlight: false, isClosed: false }),
    );
  }

  /** Ends each stream after the response to its call in flight, so that the gRPC server does not wait for it. */
  stop(): void {
    this.#isStopped = true;
    for (const served of [...this.#streams]) this.#endIfDone(served);
  }

  #accept(served: WriteStream): StreamHandlers {
    this.#streams.add(served);
    return {
      onMessage: (message) => {
        // A call that crossed the end of the stream cannot get a response, and the shim retries it.
        if (!this.#streams.has(served)) return;
        if (served.hasCallInFlight) throw new MalformedInput('received a request before the previous one completed');
        void this.#handle(served, streamZnodeWritesRpc.decodeRequest(message));
      },
      onClosed: () => {
        served.isClosed = true;
        this.#endIfDone(served);
      },
    };
  }

  async #handle(
    served: WriteStream,
    { request, callId, traceparent }: ReturnType<typeof streamZnodeWritesRpc.decodeRequest>,
  ): Promise<void> {
    const { stream, context } = served;
    const parent = incomingTrace(traceparent);
    const attributes = { 'network.peer.address': context.peer };
    const span =
      parent && startRpcSpan(this.tracer, streamZnodeWritesRpc.method, { kind: 'server', parent, attributes });
    const trace = span?.context ?? parent;
    served.hasCallInFlight = true;
    // The call id is written to the metadata log, so an invalid one is dropped, as in a unary call.
    const result = await this.writeZnodes(request, {
      ...context,
      ...(trace && { trace }),
      ...(isCallId(callId) && { callId }),
    });
    served.hasCallInFlight = false;
    span?.end(result.ok ? undefined : result.error.code);
    stream.send(streamZnodeWritesRpc.encodeResponse(result));
    this.#endIfDone(served);
  }

  #endIfDone(served: WriteStream): void {
    const isDone = (served.isClosed || this.#isStopped) && !served.hasCallInFlight;
    if (isDone && this.#streams.delete(served)) served.stream.end();
  }
}
