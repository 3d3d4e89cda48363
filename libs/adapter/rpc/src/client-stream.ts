import { status, type ClientDuplexStream, type StatusObject } from '@grpc/grpc-js';
import { MalformedInput } from '@milena/bytes';
import type { ChannelFailure, ChannelStream, Counter, PauseGrace, StreamHandlers } from '@milena/platform';
import { CANCELLED, channelFailure } from './channel-failure';
import { rethrowOutside } from './pass-through';
import { startResponseTimeout } from './response-timeout';
import { SendQueue } from './send-queue';

export interface ClientStreamSettings {
  readonly connectTimeoutMs: number;
  readonly pauseGrace: PauseGrace;
  readonly maxQueuedBytes: number;
  /** Counts the messages sent on the stream. */
  readonly requests: Counter;
}

type Call = ClientDuplexStream<Uint8Array, Uint8Array>;

/** The client side of a bidirectional gRPC stream. */
class ClientStream implements ChannelStream {
  readonly lend = undefined;
  readonly sendParts = undefined;
  readonly #queue: SendQueue;
  readonly #requests: Counter;
  readonly #cancelConnectTimeout: () => void;
  #over = false;
  #sending = true;
  #status: StatusObject | undefined;
  #drained = false;

  constructor(
    readonly call: Call,
    readonly handlers: StreamHandlers,
    { connectTimeoutMs, pauseGrace, maxQueuedBytes, requests }: ClientStreamSettings,
  ) {
    this.#requests = requests;
    this.#queue = new SendQueue(call, maxQueuedBytes);
    const late: ChannelFailure = { reason: 'timeout', message: `failed to connect within ${connectTimeoutMs} ms` };
    this.#cancelConnectTimeout = startResponseTimeout(connectTimeoutMs, pauseGrace, () => this.#abort(late));
    call.on('metadata', this.#cancelConnectTimeout);
    call.on('data', (message: Uint8Array) => this.#receive(message));
    call.on('end', () => {
      this.#drained = true;
      this.#closeWhenComplete();
    });
    call.on('status', (outcome: StatusObject) => {
      this.#status = outcome;
      this.#closeWhenComplete();
    });
    // The status event carries the same information, but an error event without a listener would crash the process.
    call.on('error', () => {});
  }

  send(message: Uint8Array): void {
    if (!this.#sending) return;
    this.#requests.add(1);
    if (!this.#queue.offer(message)) this.#abort({ reason: 'cancelled', message: this.#queue.overflowText });
  }

  end(): void {
    if (!this.#sending) return;
    this.#sending = false;
    this.call.end();
  }

  cancel(): void {
    this.#abort(CANCELLED);
  }

  #receive(message: Uint8Array): void {
    if (this.#over) return;
    try {
      this.handlers.onMessage(message);
    } catch (error) {
      if (error instanceof MalformedInput) this.#abort({ reason: 'cancelled', message: error.message });
      else rethrowOutside(error);
    }
  }

  /** Closes a successful call after its last message has been read, and a failed call immediately. */
  #closeWhenComplete(): void {
    if (this.#status === undefined) return;
    if (this.#status.code !== status.OK) this.#close(channelFailure(this.#status));
    else if (this.#drained) this.#close(undefined);
  }

  #abort(failure: ChannelFailure): void {
    if (this.#over) return;
    this.#stop();
    this.call.cancel();
    setImmediate(() => this.handlers.onClosed(failure));
  }

  #close(failure: ChannelFailure | undefined): void {
    if (this.#over) return;
    this.#stop();
    this.handlers.onClosed(failure);
  }

  #stop(): void {
    this.#over = true;
    this.#sending = false;
    this.#cancelConnectTimeout();
  }
}

/** Wraps a bidirectional gRPC call as a ChannelStream whose events go to `handlers`. */
export function openClientStream(call: Call, handlers: StreamHandlers, settings: ClientStreamSettings): ChannelStream {
  return new ClientStream(call, handlers, settings);
}
