import type { TraceContext, Tracer } from '@milena/platform';
import type { WatchEvent } from '@milena/zookeeper';
import { pathAttribute } from './path-attribute';

/** The span `fire watches` of one batch of the metadata log. It is recorded only if a client was notified. */
export class FiredWatchesSpan {
  readonly #startMs: number;
  #first: WatchEvent | undefined;
  #count = 0;

  constructor(
    private readonly tracer: Tracer,
    private readonly parent: TraceContext,
  ) {
    this.#startMs = tracer.nowMs();
  }

  /** Counts an event that was sent to one client. */
  add(event: WatchEvent): void {
    this.#first ??= event;
    this.#count += 1;
  }

  /** Records the span, with the number of events and the type and path of the first. */
  end(): void {
    if (this.#first === undefined) return;
    const attributes = {
      'milena.zookeeper.watch.count': this.#count,
      'milena.zookeeper.event.type': this.#first.type,
      ...pathAttribute(this.#first.path),
    };
    this.tracer.startSpan('fire watches', { parent: this.parent, startMs: this.#startMs, attributes }).end();
  }
}
