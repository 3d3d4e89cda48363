import type { ServerConfig } from '@milena/config-schema';
import { failure, success, type Failure, type Result } from '@milena/model';
import type { Counter, Meter } from '@milena/platform';

const STOPPING = failure('BROKER_NOT_AVAILABLE', 'this gateway is shutting down; open the stream again');

/** A stream that counts against the limits. */
export interface OpenStream {
  readonly principal: string;
  end(outcome: { readonly ok: false; readonly error: Failure }): void;
}

/** The open server streams of a gateway, within `admin.max.streams` and `admin.max.streams.per.principal`. */
export class OpenStreams {
  readonly #open = new Set<OpenStream>();
  readonly #rejections: Counter;
  #isClosed = false;

  constructor(
    private readonly server: ServerConfig,
    meter: Meter,
  ) {
    meter.gauge('milena_gateway_streams', 'Open server streams of the admin API', () => this.#open.size);
    this.#rejections = meter.counter('milena_gateway_streams_rejected_total', 'Server streams rejected at a limit');
  }

  /** Adds a stream. Fails with THROTTLING_QUOTA_EXCEEDED at a limit, and with BROKER_NOT_AVAILABLE after `close`. */
  add(stream: OpenStream): Result<null> {
    if (this.#isClosed) return STOPPING;
    const own = [...this.#open].filter(({ principal }) => principal === stream.principal).length;
    if (own >= this.server.number('admin.max.streams.per.principal'))
      return this.#reject(`${stream.principal} has ${own} open streams (admin.max.streams.per.principal)`);
    if (this.#open.size >= this.server.number('admin.max.streams'))
      return this.#reject(`this gateway has ${this.#open.size} open streams (admin.max.streams)`);
    this.#open.add(stream);
    return success(null);
  }

  delete(stream: OpenStream): void {
    this.#open.delete(stream);
  }

  /** Ends every stream with BROKER_NOT_AVAILABLE, and rejects new ones. */
  close(): void {
    this.#isClosed = true;
    for (const stream of [...this.#open]) stream.end(STOPPING);
  }

  #reject(reason: string): Result<null> {
    this.#rejections.add(1);
    return failure('THROTTLING_QUOTA_EXCEEDED', `${reason}; close one, or retry later`);
  }
}
