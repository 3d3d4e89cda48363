import type { Endpoint } from '@milena/model';
import type { Channel, ChannelStream, Timer } from '@milena/platform';
import type { World } from '../world';
import { KAFKA_CONNECTION } from './serve-kafka-clients';

interface InFlightRequest {
  readonly onResponse: (frame: Buffer | undefined) => void;
  readonly timer: Timer;
}

/**
 * A client's connection to one broker. Requests are pipelined and responses arrive in order. As in real clients, a
 * request timeout closes the connection, and the outcome of all requests in flight is unknown.
 */
export class KafkaConnection {
  readonly #channel: Channel;
  readonly #stream: ChannelStream;
  readonly #inFlight: InFlightRequest[] = [];
  #isOver = false;

  constructor(
    private readonly world: World,
    broker: Endpoint,
  ) {
    this.#channel = world.outside.connect(broker, 'kafka');
    this.#stream = this.#channel.openStream(KAFKA_CONNECTION, {
      onMessage: (frame) => this.#receive(frame),
      onClosed: () => this.close(),
    });
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Sends a request. Resolves to the response frame, or to undefined if the connection closes first. */
  send(request: Buffer, timeoutMs: number): Promise<Buffer | undefined> {
    return new Promise((onResponse) => {
      const timer = this.world.time.timers.after(timeoutMs, () => this.close());
      this.#inFlight.push({ onResponse, timer });
      this.#stream.send(request);
    });
  }

  #receive(frame: Uint8Array): void {
    const first = this.#inFlight.shift();
    if (first === undefined) return this.world.violated('S6 one response per request', 'response without a request');
    first.timer.cancel();
    first.onResponse(Buffer.from(frame));
  }

  /** Closes the connection; requests in flight get no response. */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stream.cancel();
    this.#channel.close();
    for (const { onResponse, timer } of this.#inFlight.splice(0)) {
      timer.cancel();
      onResponse(undefined);
    }
  }
}
