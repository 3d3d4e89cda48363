import { MalformedInput } from '@milena/bytes';
import type { Result } from '@milena/model';
import type { CallOrigin, ChannelStream, StreamHandlers } from '@milena/platform';
import { decodeCall, encodeCallResponse } from './call-messages';

/** Handles a unary call. Resolves to undefined if the handler violated an invariant. */
export type FramedCallHandler = (request: Uint8Array, origin: CallOrigin) => Promise<Result<Uint8Array> | undefined>;

/** The server side of a framed stream that carries the calls of one unary method, one at a time. */
export class FramedCallee implements StreamHandlers {
  #isHandling = false;
  #isEnding = false;

  constructor(
    private readonly stream: ChannelStream,
    private readonly handler: FramedCallHandler,
    private readonly onGone: () => void,
  ) {
    stream.send(new Uint8Array());
  }

  onMessage(message: Uint8Array): void {
    if (this.#isHandling)
      throw new MalformedInput('received a request before the response to the previous one was sent');
    if (this.#isEnding) return;
    const { request, origin } = decodeCall(message);
    this.#isHandling = true;
    void this.handler(request, origin).then((handler) => {
      this.#isHandling = false;
      if (handler === undefined) return this.stream.cancel();
      this.stream.send(encodeCallResponse(handler));
      if (this.#isEnding) this.stream.end();
    });
  }

  onClosed(): void {
    this.end();
    this.onGone();
  }

  /** Responds to the in-flight call, accepts no further calls, and ends the stream. */
  end(): void {
    if (!this.#isEnding && !this.#isHandling) this.stream.end();
    this.#isEnding = true;
  }
}
