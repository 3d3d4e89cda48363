import { failure, type ErrorName, type Result } from '@milena/model';
import type { Clock, FoundSchema, SchemaLocator, SchemaSource } from '@milena/platform';
import type { CachedLookup, CachedSchemas } from './cached-schemas';

/** A schema is looked up again after this time, so that a stream loses it when its caller loses the permission. */
const SCHEMA_TTL_MS = 60_000;
/** How long a failure is cached, how long an unavailable registry gets no lookups, and the window of MISSES_MAX. */
const FAILURE_TTL_MS = 10_000;
/** After this many failed lookups in a window, new ids wait for the next. Binary data can have a new "id" per record. */
const MISSES_MAX = 100;
/** The failures that concern one schema. Any other means that the registry is unavailable. */
const MISSES: readonly ErrorName[] = ['RESOURCE_NOT_FOUND', 'CLUSTER_AUTHORIZATION_FAILED', 'INVALID_REQUEST'];

/** Caches what a source returns to one caller, failures included. It retains a schema while the source is unavailable. */
export class SchemaCache {
  readonly #prefix: string;
  #misses = { count: 0, untilMs: -Infinity };
  #outage: { readonly failed: Result<never>; readonly untilMs: number } | undefined;

  constructor(
    private readonly source: SchemaSource,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly entries: CachedSchemas,
  ) {
    this.#prefix = entries.newPrefix();
  }

  /** Returns a schema, or fails as a `SchemaSource` does. */
  async find(locator: SchemaLocator): Promise<Result<FoundSchema>> {
    const key = this.#prefix + JSON.stringify(locator);
    const nowMs = this.clock.monotonicMs();
    const cached = this.entries.get(key);
    if (cached !== undefined && nowMs < cached.expiresMs) return this.#store(key, cached);
    const retained = cached?.found.ok === true ? cached.found : undefined;
    if (this.#outage !== undefined && nowMs < this.#outage.untilMs) return retained ?? this.#outage.failed;
    if (nowMs >= this.#misses.untilMs) this.#misses = { count: 0, untilMs: nowMs + FAILURE_TTL_MS };
    if (retained === undefined && this.#misses.count >= MISSES_MAX)
      return failure('THROTTLING_QUOTA_EXCEEDED', `lookups are paused, because ${MISSES_MAX} others have just failed`);

    const found = await this.source(locator);
    const expiresMs = this.clock.monotonicMs() + (found.ok ? SCHEMA_TTL_MS : FAILURE_TTL_MS);
    if (found.ok) return this.#store(key, { found, expiresMs });
    if (MISSES.includes(found.error.code)) {
      this.#misses.count += 1;
      return this.#store(key, { found, expiresMs });
    }
    this.#outage = { failed: found, untilMs: expiresMs };
    return retained ?? found;
  }

  #store(key: string, entry: CachedLookup): Result<FoundSchema> {
    this.entries.set(key, entry);
    return entry.found;
  }
}
