import { errorInfo, type KeyedBytes } from '@milena/model';
import { KeyedMutex, RateLimitedWarning, SharedLimit, sleep } from '@milena/platform';
import { registryFailure, registrySuccess, SchemaState, type Decision, type RegistryResult } from '@milena/schemas';
import type { AdmitChange, Audit } from '@milena/security';
import type { SchemaLog, SchemaLogConsumer, SchemaLogRecord } from '../log/schema-log';
import { inSpan, type RegistryCall, type RegistryPlatform } from './registry-call';
import { SkippedRecords } from './skipped-records';

/** The pause after an append with an unknown outcome, which a broken connection reports at once. */
const RETRY_BACKOFF_MS = 50;
/** The most changes in progress. Each one retains its request until it has had its turn. */
const CHANGES_MAX = 1024;

/** Work for the schema engine, without which a query cannot be evaluated. */
export interface Pending {
  readonly ok: false;
  /** Each function memoizes its result, and returns an error only if the call must fail. */
  readonly work: readonly (() => Promise<RegistryResult<never> | undefined>)[];
}

/**
 * A synchronous function of the state. If it returns `Pending`, the store does the work and evaluates it again on the
 * state of that moment. A result therefore never rests on a state that changed while the engine was working.
 */
export type Query<T> = (state: SchemaState) => RegistryResult<T> | Pending;

/** A change of one subject, or of the global settings. */
export interface Change<T> {
  readonly subject: string | null;
  readonly validateOnly: boolean;
  readonly decide: Query<Decision<T>>;
  /** Returns what the audit log records about the change. */
  describe(result: T): object;
}

/** A batch that may be in the log. */
interface SentBatch<T> {
  readonly offset: number;
  readonly records: readonly KeyedBytes[];
  readonly result: T;
  /** How many of the records have been read back from their offsets. */
  readBack: number;
}

export interface RegistryStoreOptions {
  readonly platform: RegistryPlatform;
  /** Opens the schemas topic. It is called once, by the constructor. */
  readonly openLog: (consumer: SchemaLogConsumer<SchemaState>) => SchemaLog<SchemaState>;
  readonly audit: Audit;
  readonly admitChange: AdmitChange;
}

/** Evaluates queries on the state of the schemas topic, and commits changes with compare-and-append (decision 84). */
export class RegistryStore {
  readonly log: SchemaLog<SchemaState>;
  readonly skippedRecords = new SkippedRecords();
  /** Held while the engine works, so that concurrent changes of one subject do not invalidate each other's work. */
  readonly #subjects = new KeyedMutex<string | null>();
  /** Held only to decide and append, so that a slow schema does not delay the changes of other subjects. */
  readonly #appends = new KeyedMutex<'log'>();
  readonly #sent = new Set<SentBatch<unknown>>();
  readonly #skipped: RateLimitedWarning;
  readonly #changes = new SharedLimit(CHANGES_MAX);

  constructor(private readonly options: RegistryStoreOptions) {
    const { logger, clock } = options.platform;
    this.#skipped = new RateLimitedWarning({
      logger,
      monotonicMs: () => clock.monotonicMs(),
      message: 'skipped record of schemas topic',
      linesMax: 20,
      intervalMs: 60_000,
    });
    this.log = options.openLog({
      createState: () => {
        this.skippedRecords.clear();
        return new SchemaState();
      },
      apply: (state, record) => this.#apply(state, record),
    });
  }

  /** Evaluates a query on a state that has every change that was acknowledged before the call. */
  async read<T>(call: RegistryCall, query: Query<T>): Promise<RegistryResult<T>> {
    const caughtUp = await inSpan(this.options.platform, call, 'catch up', () => this.log.catchUp());
    return caughtUp.ok ? this.#evaluate(call, query) : registryFailure('UNAVAILABLE', caughtUp.error.message);
  }

  /** Evaluates a query on the state in memory, and catches up only if that fails. */
  async readCached<T>(call: RegistryCall, query: Query<T>): Promise<RegistryResult<T>> {
    const cached = this.log.view && (await this.#evaluate(call, query));
    const isFinal = cached !== undefined && (cached.ok || cached.error.code === 'CLUSTER_AUTHORIZATION_FAILED');
    return isFinal ? cached : this.read(call, query);
  }

  /** Commits a change and audits it, unless it has no effect. Only OPERATION_TIMEOUT leaves the outcome open. */
  async write<T>(call: RegistryCall, change: Change<T>): Promise<RegistryResult<T>> {
    // Most registrations repeat an earlier one. They need not wait for the changes of their subject.
    const first = await this.read(call, (state) => {
      const decided = change.decide(state);
      return 'work' in decided ? registrySuccess(undefined) : decided;
    });
    if (!first.ok) return first;
    if (first.value?.records.length === 0) return registrySuccess(first.value.result);
    if (!this.#changes.admits(call.principal, 1))
      return registryFailure('TOO_MANY_REQUESTS', 'Too many changes are in progress; retry later');
    this.#changes.add(call.principal, 1);
    try {
      return await this.#subjects.run(change.subject, () => this.#change(call, change));
    } finally {
      this.#changes.add(call.principal, -1);
    }
  }

  async #change<T>(call: RegistryCall, change: Change<T>): Promise<RegistryResult<T>> {
    const decided = await this.#evaluate(call, change.decide);
    if (!decided.ok) return decided;
    const { records, result } = decided.value;
    if (records.length === 0 || change.validateOnly) return registrySuccess(result);
    const { principal, remoteAddress, api } = call;
    const event = { event: 'change', principal, remoteAddress, api, request: change.describe(result) } as const;
    if (!this.options.admitChange(event)) {
      const message = `${principal} exceeded audit.log.principal.bytes.per.hour; retry later`;
      return registryFailure('TOO_MANY_REQUESTS', message);
    }
    const outcome = await this.#commit(call, change.decide);
    const request = outcome.ok ? change.describe(outcome.value) : event.request;
    this.options.audit({ ...event, request, errors: outcome.ok ? [] : [outcome.error.code] });
    return outcome;
  }

  async #evaluate<T>(call: RegistryCall, query: Query<T>): Promise<RegistryResult<T>> {
    for (;;) {
      const { view } = this.log;
      if (view === undefined) return notLoaded();
      const result = query(view.state);
      if (!('work' in result)) return result;
      const failed = await this.#finish(call, result);
      if (failed !== undefined) return failed;
    }
  }

  /** Does the work one item at a time, so that the calls of other clients get their turns in the engine. */
  async #finish(call: RegistryCall, { work }: Pending): Promise<RegistryResult<never> | undefined> {
    for (const item of work) {
      const failed = this.#isLate(call)
        ? registryFailure(
            'OPERATION_TIMEOUT',
            'The schema could not be checked against all versions in time. Retry, delete old versions, or use a level that is not transitive.',
          )
        : await item();
      if (failed !== undefined) return failed;
    }
    return undefined;
  }

  async #commit<T>(call: RegistryCall, decide: Query<Decision<T>>): Promise<RegistryResult<T>> {
    const sent: SentBatch<T>[] = [];
    try {
      for (;;) {
        const outcome = await this.#appends.run('log', () => this.#append(call, decide, sent));
        const result = 'work' in outcome ? await this.#finish(call, outcome) : outcome;
        if (result === undefined) continue;
        if (result.ok) return result;
        const endOffset = this.log.view?.endOffset ?? 0;
        const open = sent.find((batch) => isReadBack(batch) || batch.offset >= endOffset);
        if (open === undefined) return result;
        if (isReadBack(open)) return registrySuccess(open.result);
        return registryFailure('OPERATION_TIMEOUT', `The change may or may not be applied. ${result.error.message}`);
      }
    } finally {
      for (const batch of sent) this.#sent.delete(batch);
    }
  }

  /** Decides and appends until that succeeds or needs the engine. `sent` collects the batches with an unknown outcome. */
  async #append<T>(
    call: RegistryCall,
    decide: Query<Decision<T>>,
    sent: SentBatch<T>[],
  ): Promise<RegistryResult<T> | Pending> {
    const { platform } = this.options;
    for (let cause = 'other changes were ahead of it'; ;) {
      // A second decision would reject a deletion that has succeeded.
      const committed = sent.find(isReadBack);
      if (committed !== undefined) return registrySuccess(committed.result);
      if (this.#isLate(call))
        return registryFailure('OPERATION_TIMEOUT', `The change was not written in time: ${cause}`);
      const { view } = this.log;
      if (view === undefined) return notLoaded();
      const decided = decide(view.state);
      if (!decided.ok) return decided;
      const { records, result } = decided.value;
      if (records.length === 0) return registrySuccess(result);
      const batch = { offset: view.endOffset, records: view.state.encode(records), result, readBack: 0 };
      this.#sent.add(batch);
      const appended = await inSpan(platform, call, 'append', (trace) =>
        this.log.append(batch.records, batch.offset, trace),
      );
      const outcome = appended.ok ? appended.value : 'failed';
      const help = 'Conditional appends to the schemas topic.';
      platform.meter.counter('milena_schema_registry_appends_total', help, { outcome }).add(1);
      if (outcome === 'unknown') sent.push(batch);
      else this.#sent.delete(batch);
      if (outcome === 'appended') return registrySuccess(result);
      if (!appended.ok) {
        const { code, message } = appended.error;
        if (code === 'MESSAGE_TOO_LARGE') return registryFailure('SCHEMA_TOO_LARGE', message);
        // The topic is a read-only mirror, or is reserved for one.
        if (code === 'POLICY_VIOLATION')
          return registryFailure('OPERATION_NOT_PERMITTED', `The registry is read-only. ${message}`);
        if (!errorInfo(code).retriable && code !== 'BROKER_NOT_AVAILABLE')
          return registryFailure('STORE_ERROR', message);
      }
      if (outcome !== 'conflict') cause = appended.ok ? 'the broker did not confirm it' : appended.error.message;
      if (outcome !== 'conflict') await sleep(platform.timers, RETRY_BACKOFF_MS);
      const caughtUp = await this.read(call, () => registrySuccess(undefined));
      if (!caughtUp.ok) return caughtUp;
    }
  }

  #isLate({ deadlineMs }: RegistryCall): boolean {
    return this.options.platform.clock.monotonicMs() >= deadlineMs;
  }

  #apply(state: SchemaState, record: SchemaLogRecord & { readonly offset: number }): void {
    const { key, value, offset } = record;
    for (const batch of this.#sent) {
      const expected = offset === batch.offset + batch.readBack ? batch.records[batch.readBack] : undefined;
      if (expected !== undefined && isSameBytes(expected.key, key) && isSameBytes(expected.value, value))
        batch.readBack += 1;
    }
    const skipped = state.apply(key, value);
    // Features of another registry, such as contexts, are no fault of the topic.
    this.skippedRecords.note(record, skipped?.reason === 'unsupported' ? undefined : skipped?.detail);
    if (skipped === undefined) return;
    const help = 'Records of the schemas topic that were not applied.';
    const { reason } = skipped;
    this.options.platform.meter.counter('milena_schema_registry_skipped_records_total', help, { reason }).add(1);
    this.#skipped.log(() => ({ offset, key: key?.toString('utf8', 0, 256), ...skipped }));
  }
}

const isReadBack = ({ readBack, records }: SentBatch<unknown>): boolean => readBack === records.length;
const isSameBytes = (left: Buffer | null, right: Buffer | null): boolean =>
  left === null || right === null ? left === right : left.equals(right);
const notLoaded = () => registryFailure('UNAVAILABLE', 'The registry has not read its schemas topic yet.');
