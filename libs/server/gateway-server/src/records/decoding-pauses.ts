import { failure } from '@milena/model';
import type { Clock, SchemaEngine, SharedSchemaEngine } from '@milena/platform';

/** After this many stops of the decoder's thread, each within PAUSE_MS of the one before, a principal is paused. */
const STOPS_MAX = 3;
const PAUSE_MS = 60_000;

const PAUSED = failure(
  'THROTTLING_QUOTA_EXCEEDED',
  `decoding is paused for ${PAUSE_MS / 1000} s, because ${STOPS_MAX} records have exceeded the limit on CPU time or memory`,
);

/**
 * Limits how often the records that one principal reads stop the thread that decodes for all callers. Each stop takes
 * seconds. The limit is by principal, because a caller could replace a stream that has reached a limit of its own.
 */
export class DecodingPauses {
  readonly #stops = new Map<string, { readonly count: number; readonly untilMs: number }>();

  constructor(
    private readonly sharedEngine: SharedSchemaEngine,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Returns the engine for a principal. Its calls fail at once during a pause. */
  engineOf(principal: string): Pick<SchemaEngine, 'decode'> {
    return {
      decode: async (...request) => {
        if (this.#count(principal) >= STOPS_MAX) return PAUSED;
        const call = await this.sharedEngine(principal).decode(...request);
        const results = call.ok ? call.value : [call];
        if (results.some((each) => !each.ok && each.error.code === 'REQUEST_TIMED_OUT'))
          this.#stops.set(principal, {
            count: this.#count(principal) + 1,
            untilMs: this.clock.monotonicMs() + PAUSE_MS,
          });
        return call;
      },
    };
  }

  #count(principal: string): number {
    const nowMs = this.clock.monotonicMs();
    for (const [each, { untilMs }] of this.#stops) if (nowMs >= untilMs) this.#stops.delete(each);
    return this.#stops.get(principal)?.count ?? 0;
  }
}
