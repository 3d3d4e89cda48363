import type { MirrorPromotion } from '@milena/metadata';
import type { PromotionObstacle } from '@milena/mirror';
import { clipAttribute, incomingTrace, type Span, type TraceContext, type Tracer } from '@milena/platform';

/** A promotion can wait for hours, and change between two reasons at every check. */
const STAGES_MAX = 100;

/** The span of a promotion on one coordinator, with a child for each wait and each step. */
export class PromotionTrace {
  readonly #root: Span;
  #stage: { readonly name: string; readonly span: Span } | undefined;
  #stageCount = 0;

  constructor(
    private readonly tracer: Tracer,
    link: string,
    { id, idleMs, traceparent }: MirrorPromotion,
  ) {
    this.#root = tracer.startSpan('mirror promotion', {
      parent: incomingTrace(traceparent),
      attributes: { 'milena.mirror.link': link, 'milena.mirror.promotion.id': id, 'milena.mirror.idle_ms': idleMs },
    });
  }

  /** Begins a step, and returns the parent of its RPCs, which are its siblings; undefined if it is not recorded. */
  step(name: string): TraceContext | undefined {
    return this.#enter(name) && this.#root.context;
  }

  wait({ waitingFor, message }: PromotionObstacle): void {
    this.#enter(`wait for ${waitingFor}`)?.setAttribute('milena.mirror.reason', clipAttribute(message));
  }

  /** `error` is why this broker has not completed the promotion. */
  end(topicCount: number, error: string | undefined): void {
    this.#stage?.span.end();
    this.#stage = undefined;
    // A step that is still in flight adds no span.
    this.#stageCount = STAGES_MAX;
    this.#root.setAttribute('milena.mirror.topic_count', topicCount);
    this.#root.end(error);
  }

  #enter(name: string): Span | undefined {
    if (this.#stage?.name === name) return this.#stage.span;
    this.#stage?.span.end();
    this.#stage = undefined;
    if (++this.#stageCount > STAGES_MAX) return undefined;
    this.#stage = { name, span: this.tracer.startSpan(name, { parent: this.#root.context }) };
    return this.#stage.span;
  }
}
