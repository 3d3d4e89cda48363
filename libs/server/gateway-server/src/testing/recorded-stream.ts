import { create, toJson } from '@bufbuild/protobuf';
import { success, type Result } from '@milena/model';
import type { ServedStream } from '../streams/served-stream';

/** The client of a server stream in a spec. */
export class RecordedStream {
  /** The messages received so far, as JSON. */
  readonly messages: Record<string, unknown>[] = [];
  /** The final status; undefined while the stream is open. */
  outcome: Result<null> | undefined;
  /** Set to false to stop reading for good, after the next message. */
  isReading = true;
  /** The result of verifying the client's credentials again. */
  authentication: Result<null> = success(null);
  readonly #cancellation = new AbortController();

  constructor(stream: ServedStream, request: object, principal = 'User:ANONYMOUS') {
    const { input, output } = stream.method;
    void stream
      .serve(
        create(input, request as never),
        { principal, remoteAddress: '127.0.0.1:1' },
        {
          signal: this.#cancellation.signal,
          authenticate: () => Promise.resolve(this.authentication),
          send: (message) => {
            this.messages.push(toJson(output, create(output, message)) as Record<string, unknown>);
            return this.isReading ? Promise.resolve() : new Promise(() => undefined);
          },
        },
      )
      .then((outcome) => (this.outcome = outcome));
  }

  cancel(): void {
    this.#cancellation.abort();
  }
}
