import { registryRpcs } from '@milena/cluster-protocol';
import { failure, LruCache, success, type Result, type SchemaIdOrGuid } from '@milena/model';
import { BackgroundTask, RateLimitedWarning, type Counter, type Platform } from '@milena/platform';
import type { RegistryChannel } from './registry-channel';

/** The most ids and GUIDs in the cache, in which a subject counts as one more. They take about 15 MiB. */
const CACHED_IDS_MAX = 200_000;
const SUBJECTS_PER_CALL_MAX = 1_000;

type Waiter = (ids: Result<ReadonlySet<SchemaIdOrGuid>>) => void;

export interface SubjectIdCacheOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'>;
  readonly channel: Pick<RegistryChannel, 'call' | 'close'>;
  /** Time from the end of one call to the registry to the start of the next. */
  readonly backoffMs: number;
  /** Time after which `lookUp` fails. */
  readonly timeoutMs: number;
  /** Age at which the ids of a subject that is in use are looked up again. */
  readonly refreshMs: number;
}

/**
 * A broker's cache of the schema ids and GUIDs that are registered under each subject. It has at most one call to the
 * registry in flight, for all subjects that wait, so producers cannot overload the registry. It does nothing until it
 * is used.
 */
export class SubjectIdCache {
  /** In the order of their last lookup. */
  readonly #entries = new LruCache<string, { readonly ids: ReadonlySet<SchemaIdOrGuid>; refreshAtMs: number }>(
    Infinity,
    {
      of: ({ ids }) => 1 + ids.size,
      max: () => CACHED_IDS_MAX,
    },
  );
  /** The subjects of the next call. A call in flight may have been served before a waiter's id was registered. */
  readonly #queued = new Map<string, Set<Waiter>>();
  readonly #calls: Readonly<Record<'success' | 'failure', Counter>>;
  readonly #warning: RateLimitedWarning;
  readonly #task: BackgroundTask;

  constructor(private readonly options: SubjectIdCacheOptions) {
    const { meter, logger, clock } = options.platform;
    const help = 'Calls to the schema registry for the schema ids of subjects.';
    const counter = (outcome: string) => meter.counter('milena_schema_validation_lookups_total', help, { outcome });
    this.#calls = { success: counter('success'), failure: counter('failure') };
    meter.gauge('milena_schema_validation_cached_subjects', 'Subjects whose ids are cached.', () => this.#entries.size);
    this.#warning = new RateLimitedWarning({
      logger,
      monotonicMs: () => clock.monotonicMs(),
      message: 'failed to look up schema ids in the schema registry',
      linesMax: 1,
      intervalMs: 60_000,
    });
    this.#task = new BackgroundTask(options.platform, {
      name: 'schema-id-lookup',
      run: () => (this.#queued.size > 0 ? this.#call() : undefined),
    });
  }

  /** Returns the ids that the last successful lookup found, however old. Refreshes old ones in the background. */
  cached(subject: string): ReadonlySet<SchemaIdOrGuid> | undefined {
    const entry = this.#entries.peek(subject);
    const nowMs = this.options.platform.clock.monotonicMs();
    if (entry !== undefined && nowMs >= entry.refreshAtMs) {
      entry.refreshAtMs = nowMs + this.options.refreshMs;
      this.#enqueue(subject, []);
    }
    return entry?.ids;
  }

  /** Resolves to a set that has every id that was registered before this call, or to why the registry is unavailable. */
  lookUp(subject: string): Promise<Result<ReadonlySet<SchemaIdOrGuid>>> {
    const { platform, timeoutMs } = this.options;
    if (this.#task.isClosed) return Promise.resolve(stopping());
    return new Promise((resolve) => {
      const timer = platform.timers.after(timeoutMs, () => {
        this.#queued.get(subject)?.delete(waiter);
        resolve(failure('REQUEST_TIMED_OUT', `no schema registry responded within ${timeoutMs} ms`));
      });
      const waiter: Waiter = (ids) => {
        timer.cancel();
        resolve(ids);
      };
      this.#enqueue(subject, [waiter]);
    });
  }

  /** Fails all lookups, and closes the channel. */
  close(): void {
    this.#task.close();
    this.options.channel.close();
    for (const waiters of this.#queued.values()) for (const waiter of waiters) waiter(stopping());
    this.#queued.clear();
  }

  #enqueue(subject: string, added: readonly Waiter[]): void {
    const waiters = this.#queued.get(subject) ?? new Set();
    for (const waiter of added) waiters.add(waiter);
    this.#queued.set(subject, waiters);
    if (!this.#task.isBusy) void this.#task.runNow();
  }

  async #call(): Promise<void> {
    const { channel, timeoutMs, backoffMs } = this.options;
    const taken = [...this.#queued].slice(0, SUBJECTS_PER_CALL_MAX);
    const subjects = taken.map(([subject]) => subject);
    for (const subject of subjects) this.#queued.delete(subject);
    const callOptions = { timeoutMs, isRead: true, trace: undefined };
    const response = await channel.call(registryRpcs.listSchemaIds, { subjects }, callOptions);
    this.#calls[response.ok ? 'success' : 'failure'].add(1);
    if (!response.ok) {
      this.#warning.log(() => ({ error: response.error.message }));
      this.#task.fail(response.error.message);
    }
    for (const [index, [subject, waiters]] of taken.entries()) {
      const found = response.ok ? response.value.subjects[index] : undefined;
      const failed = response.ok ? failure('UNKNOWN_SERVER_ERROR', 'the schema registry omitted a subject') : response;
      const result =
        found === undefined ? failed : success(this.#store(subject, new Set([...found.ids, ...found.guids])));
      for (const waiter of waiters) waiter(result);
    }
    // Also with an empty queue: the task stays busy, so the next lookup waits for the backoff.
    this.#task.trigger(backoffMs);
  }

  #store(subject: string, ids: ReadonlySet<SchemaIdOrGuid>): ReadonlySet<SchemaIdOrGuid> {
    this.#entries.set(subject, {
      ids,
      refreshAtMs: this.options.platform.clock.monotonicMs() + this.options.refreshMs,
    });
    return ids;
  }
}

const stopping = (): Result<never> => failure('BROKER_NOT_AVAILABLE', 'the broker is stopping');
