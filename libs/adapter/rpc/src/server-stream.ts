import { Metadata, status, type ServerDuplexStream } from '@grpc/grpc-js';
import { MalformedInput } from '@milena/bytes';
import type { CallContext, ChannelFailure, ChannelStream, StreamAcceptor, StreamHandlers } from '@milena/platform';
import type { ObservedCall } from './call-instruments';
import type { PeerConnection } from './peer-connections';
import { failureStatus } from './failure-status';
import { rethrowOutside } from './pass-through';
import { SendQueue } from './send-queue';

type Call = ServerDuplexStream<Uint8Array, Uint8Array>;

/** The connection, instrumentation and limit of one server stream. */
export interface ServerStreamSettings {
  readonly context: CallContext;
  readonly connection: PeerConnection;
  readonly observed: ObservedCall;
  readonly maxQueuedBytes: number;
}

const CANCELLED: ChannelFailure = { reason: 'cancelled', message: 'cancelled' };

/** The server side of a bidirectional gRPC stream. */
class ServerStream implements ChannelStream {
  readonly lend = undefined;
  readonly sendParts = undefined;
  readonly #queue: SendQueue;
  readonly #handlers: StreamHandlers;
  #sending = true;
  #receiving = true;
  #observing = true;

  constructor(
    readonly call: Call,
    accept: StreamAcceptor,
    readonly settings: ServerStreamSettings,
  ) {
    this.#queue = new SendQueue(call, settings.maxQueuedBytes);
    call.on('data', (message: Uint8Array) => this.#receive(message));
    call.on('end', () => this.#ended());
    call.on('cancelled', () => this.#lost());
    // Every stream ends with 'end' or 'cancelled', but an error event without a listener would crash the process.
    call.on('error', () => {});
    this.#handlers = accept(this, settings.context);
    // The initial metadata shows the client that the stream is accepted, which stops its connect timeout.
    call.sendMetadata(new Metadata());
  }

  send(message: Uint8Array): void {
    if (this.#sending && !this.#queue.offer(message)) {
      this.#abort({ reason: 'cancelled', message: this.#queue.overflowText });
    }
  }

  end(): void {
    if (!this.#sending) return;
    this.#sending = false;
    this.call.end();
    this.#observeEnd(undefined);
    setImmediate(() => this.#closed(undefined));
  }

  cancel(): void {
    this.#abort(CANCELLED);
  }

  #receive(message: Uint8Array): void {
    if (!this.#receiving) return;
    try {
      this.#handlers.onMessage(message);
    } catch (error) {
      if (error instanceof MalformedInput) this.#rejectMessage(error);
      else rethrowOutside(error);
    }
  }

  #rejectMessage({ message }: MalformedInput): void {
    if (!this.#sending) return;
    this.#sending = false;
    this.call.emit('error', failureStatus({ code: 'INVALID_REQUEST', message }));
    this.#endLater(CANCELLED);
  }

  /**
   * Aborts the stream. A status would queue behind unsent messages, so if the peer has stopped reading, this closes the
   * connection instead.
   */
  #abort(failure: ChannelFailure): void {
    if (!this.#sending) return;
    this.#sending = false;
    if (this.#queue.isEmpty) this.call.emit('error', { code: status.CANCELLED, details: failure.message });
    else this.settings.connection.destroy();
    this.#endLater(failure);
  }

  /**
   * Handles the 'end' event, which a broken or cancelled stream also emits, before it reports the cancellation.
   * Metadata is never sent twice, but the attempt makes grpc-js check whether the HTTP/2 stream was reset. If so, it
   * emits 'cancelled' before the next iteration of the event loop.
   */
  #ended(): void {
    this.call.sendMetadata(new Metadata());
    setImmediate(() => {
      if (!this.call.cancelled) this.#closed(undefined);
    });
  }

  /**
   * Handles a cancellation by the client or a lost connection. The socket's state shows which, once its events have
   * run.
   */
  #lost(): void {
    this.#sending = false;
    setImmediate(() => {
      const broke = this.settings.connection.isBroken();
      this.#closed(broke ? { reason: 'reset', message: 'the connection was lost' } : CANCELLED);
    });
  }

  #endLater(failure: ChannelFailure): void {
    this.#observeEnd(failure);
    setImmediate(() => this.#closed(failure));
  }

  #closed(failure: ChannelFailure | undefined): void {
    if (failure !== undefined) this.#observeEnd(failure);
    if (!this.#receiving) return;
    this.#receiving = false;
    this.#handlers.onClosed(failure);
  }

  #observeEnd(failure: ChannelFailure | undefined): void {
    if (!this.#observing) return;
    this.#observing = false;
    this.settings.observed.end(failure);
  }
}

/** Wraps an incoming bidirectional gRPC call as a ChannelStream and passes it to `accept`. */
export function acceptServerStream(call: Call, accept: StreamAcceptor, settings: ServerStreamSettings): void {
  new ServerStream(call, accept, settings);
}
