/** The writing side of a grpc-js call. */
export interface MessageWriter {
  write(message: Uint8Array, done: () => void): unknown;
}

/** Counts the bytes that were written to a stream but not yet sent, and rejects messages above a limit. */
export class SendQueue {
  #bytes = 0;

  constructor(
    readonly writer: MessageWriter,
    readonly maxBytes: number,
  ) {}

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get overflowText(): string {
    return `send queue exceeds ${this.maxBytes} bytes`;
  }

  /** Writes a message. Returns false instead if other messages are queued and this one would exceed the limit. */
  offer(message: Uint8Array): boolean {
    const size = message.byteLength;
    if (this.#bytes > 0 && this.#bytes + size > this.maxBytes) return false;
    this.#bytes += size;
    this.writer.write(message, () => {
      this.#bytes -= size;
    });
    return true;
  }
}
