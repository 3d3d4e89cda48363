import { MalformedInput } from '@milena/bytes';
import type { CallOptions, ChannelFailure, ChannelStream, StreamHandlers, UnaryOutcome } from '@milena/platform';
import { decodeCallResponse, encodeCall } from './call-messages';

/**
 * The failure of a call when the server ends the stream. A server does that only between calls, so the call was not
 * processed.
 */
const NOT_PROCESSED: ChannelFailure = { reason: 'refused', message: 'the server is stopping' };

/**
 * Delay before retrying a server that did not accept the stream: it may have been starting, or may be upgraded by then.
 */
const RETRY_AFTER_MS = 10_000;

/** The client side of a framed stream that carries the calls of one unary method, one at a time. */
export class FramedCaller {
  readonly #stream: ChannelStream;
  /** `unknown` until the server confirms that it accepts framed calls, which an older server never does. */
  #state: 'unknown' | 'open' | 'closed' = 'unknown';
  #replaceAtMs = Infinity;
  #settle: ((outcome: UnaryOutcome) => void) | undefined;

  constructor(open: (handlers: StreamHandlers) => ChannelStream) {
    this.#stream = open({
      onMessage: (message) => this.#receive(message),
      onClosed: (failure) => {
        this.#retire();
        this.#settle?.({ ok: false, error: failure ?? NOT_PROCESSED });
      },
    });
  }

  /** Whether the stream can take a call now. */
  get isFree(): boolean {
    return this.#state === 'open' && this.#settle === undefined;
  }

  /** Whether the stream is closed and it is time to open a new one. */
  get needsReplacement(): boolean {
    return performance.now() >= this.#replaceAtMs;
  }

  /** Makes a call, like Channel.unary. Allowed only while `isFree`. */
  call(request: Uint8Array, options: CallOptions): Promise<UnaryOutcome> {
    return new Promise((resolve) => {
      const late = setTimeout(() => this.#timeOut(options.timeoutMs), options.timeoutMs);
      this.#settle = (outcome) => {
        clearTimeout(late);
        this.#settle = undefined;
        resolve(outcome);
      };
      this.#stream.send(encodeCall(request, options));
    });
  }

  /** Closes the stream. An in-flight call fails as cancelled. */
  close(): void {
    this.#retire();
    this.#stream.cancel();
  }

  #retire(): void {
    if (this.#state === 'closed') return;
    this.#replaceAtMs = performance.now() + (this.#state === 'open' ? 0 : RETRY_AFTER_MS);
    this.#state = 'closed';
  }

  #receive(message: Uint8Array): void {
    if (this.#state === 'unknown') this.#state = 'open';
    else if (this.#settle === undefined) throw new MalformedInput('received a response without a pending request');
    else this.#settle(decodeCallResponse(message));
  }

  /** Times out the call and closes the stream, so that a late response is not mistaken for that of the next call. */
  #timeOut(timeoutMs: number): void {
    this.close();
    this.#settle?.({ ok: false, error: { reason: 'timeout', message: `no response within ${timeoutMs} ms` } });
  }
}
