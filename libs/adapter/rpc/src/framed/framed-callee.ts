import { MalformedInput } from '@milena/bytes';
import type { Result } from '@milena/model';
import type { CallOrigin, ChannelStream, StreamHandlers } from '@milena/platform';
import { decodeCall, encodeAnswer } from './call-messages';

/** Handles a unary call. Resolves to undefined if the handler violated an invariant. */
export type AnswerCall = (request: Uint8Array, origin: CallOrigin) => Promise<Result<Uint8Array> | undefined>;

/** The server side of a framed stream that carries the calls of one unary method, one at a time. */
export class FramedCallee implements StreamHandlers {
  #isAnswering = false;
  #isEnding = false;

  constructor(
    private readonly stream: ChannelStream,
    private readonly answer: AnswerCall,
    private readonly onGone: () => void,
  ) {
    stream.send(new Uint8Array());
  }

  onMessage(message: Uint8Array): void {
    if (this.#isAnswering)
      throw new MalformedInput('received a request before the response to the previous one was sent');
    if (this.#isEnding) return;
    const { request, origin } = decodeCall(message);
    this.#isAnswering = true;
    void this.answer(request, origin).then((answer) => {
      this.#isAnswering = false;
      if (answer === undefined) return this.stream.cancel();
      this.stream.send(encodeAnswer(answer));
      if (this.#isEnding) this.stream.end();
    });
  }

  onClosed(): void {
    this.end();
    this.onGone();
  }

  /** Responds to the in-flight call, accepts no further calls, and ends the stream. */
  end(): void {
    if (!this.#isEnding && !this.#isAnswering) this.stream.end();
    this.#isEnding = true;
  }
}
