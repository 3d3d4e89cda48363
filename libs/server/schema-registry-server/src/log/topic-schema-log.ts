import { PartitionClient, type AppendOutcome } from '@milena/kafka-client';
import { exponentialBackoffMs, failure, success, type Failure, type Result } from '@milena/model';
import { BackgroundTask, pause, Waiters, type Meter, type TraceContext } from '@milena/platform';
import { LogReader } from './log-reader';
import type { SchemaLog, SchemaLogConsumer, SchemaLogRecord, SchemaLogView } from './schema-log';
import { checkSchemasTopic, createSchemasTopic, protectSchemasTopic, type SchemasTopicOptions } from './schemas-topic';

const BACKOFF = { initialMs: 25, maxMs: 500 };
/** Interval at which the topic's configuration is checked again. */
const CHECK_INTERVAL_MS = 10_000;
const CHECK_BACKOFF = { initialMs: 1_000, maxMs: 1_000 };
/** How long a round of `catchUp` waits for the reader before it looks for a newer leader. */
const ROUND_MS = 1_000;

export interface TopicSchemaLogOptions extends SchemasTopicOptions {
  readonly meter: Meter;
  /** How long `catchUp` may take. */
  readonly timeoutMs: number;
  /** The log follows the topic once this has resolved, e.g. when the client knows a broker. Default: at once. */
  readonly startsAfter?: Promise<void>;
}

/** The `SchemaLog` in a Kafka topic. It creates the topic if needed, and follows it until its client is closed. */
export class TopicSchemaLog<State> implements SchemaLog<State> {
  readonly #partition: PartitionClient;
  readonly #reader: LogReader<State>;
  readonly #checks: BackgroundTask;
  /** Callers that wait for the reader. */
  readonly #progress = new Waiters<() => boolean>();
  /** Callers of `catchUp`, each with the first round that begins after its call. */
  readonly #callers = new Waiters<number>();
  #round = 0;
  #isInRound = false;
  #roundProblem: Failure | undefined;
  #readProblem: Failure | undefined;
  /** The last verdict on the topic's configuration. */
  #safety: Result<unknown> | undefined;
  #protectionProblem: Failure | undefined;

  constructor(
    private readonly options: TopicSchemaLogOptions,
    consumer: SchemaLogConsumer<State>,
  ) {
    this.#partition = new PartitionClient(options.client, { topic: options.topic, partition: 0 });
    this.#reader = new LogReader(this.#partition, consumer);
    const { clock, timers } = options.client.options.platform;
    const platform = { clock, timers, meter: options.meter };
    this.#checks = new BackgroundTask(platform, {
      name: 'schemas-topic-check',
      intervalMs: CHECK_INTERVAL_MS,
      backoff: CHECK_BACKOFF,
      run: async () => {
        const checked = await this.#check();
        if (!checked.ok) this.#checks.fail(checked.error.message);
        else if (checked.value.needsProtection) await this.#protect();
        else this.#protectionProblem = undefined;
      },
    });
    options.client.closed.addEventListener('abort', () => {
      this.#checks.close();
      this.#callers.expire();
      this.#progress.expire();
    });
    void this.#follow();
  }

  get view(): SchemaLogView<State> | undefined {
    return this.#reader.view;
  }

  get problem(): Failure | undefined {
    return this.#readProblem ?? (this.#safety?.ok === false ? this.#safety.error : undefined);
  }

  get isProtectionDenied(): boolean {
    return this.#protectionProblem?.code === 'TOPIC_AUTHORIZATION_FAILED';
  }

  async catchUp(): Promise<Result<SchemaLogView<State>>> {
    const { client, timeoutMs, topic } = this.options;
    const waiting = !this.#isClosed && this.#callers.wait(client.options.platform.timers, timeoutMs, this.#round + 1);
    if (!this.#isInRound) void this.#runRounds();
    const view = (await waiting) ? this.view : undefined;
    if (view !== undefined) return success(view);
    const cause = (this.#readProblem ?? this.#roundProblem)?.message ?? `it took longer than ${timeoutMs} ms`;
    return failure('REQUEST_TIMED_OUT', `Cannot read topic '${topic}' to its end: ${cause}`);
  }

  async append(
    records: readonly SchemaLogRecord[],
    expectedOffset: number,
    trace?: TraceContext,
  ): Promise<Result<AppendOutcome>> {
    const safety = this.#safety ?? (await this.#check());
    if (!safety.ok) return safety;
    const leader = await this.#reader.leader();
    // An offset identifies the state only in a log that the reader has compared with it. If that fails, `catchUp` says why.
    const isKnown =
      leader.ok && (await this.#until(() => this.#reader.hasReached(leader.value, expectedOffset), BACKOFF.maxMs));
    if (!isKnown) return success('conflict');
    const outcome = await this.#partition.appendAt(leader.value, expectedOffset, records, trace);
    if (!outcome.ok) return outcome;
    // After a conflict, the other writer's batch may not be committed yet, and a new attempt would conflict again.
    const waitMs = outcome.value === 'appended' ? this.options.timeoutMs : BACKOFF.maxMs;
    await this.#until(() => this.#reader.hasReached(leader.value, expectedOffset + 1), waitMs);
    return outcome;
  }

  get #isClosed(): boolean {
    return this.options.client.closed.aborted;
  }

  async #follow(): Promise<void> {
    const { logger, topic, startsAfter } = this.options;
    if (startsAfter !== undefined) await startsAfter;
    for (let failures = 0; !this.#isClosed;) {
      const isLoaded = this.view !== undefined;
      let read = await this.#reader.advance();
      // A topic that disappears later is not created again: that would hide the loss of its schemas.
      if (!read.ok && !isLoaded && read.error.code === 'UNKNOWN_TOPIC_OR_PARTITION') {
        const created = await createSchemasTopic(this.options);
        if (!created.ok) read = created;
      }
      if (!isLoaded && this.view !== undefined) void this.#checks.runNow();
      // The first failures are the normal course of a leader change.
      if (!read.ok && failures >= 5 && (failures === 5 || read.error.code !== this.#readProblem?.code))
        logger.warn('failed to read schemas topic', { topic, error: read.error.message });
      this.#readProblem = read.ok ? undefined : read.error;
      this.#progress.wake((isDue) => isDue());
      failures = read.ok ? 0 : failures + 1;
      if (failures > 0) await this.#pause(exponentialBackoffMs(BACKOFF, failures - 1));
    }
  }

  /** Checks the topic's configuration. If no broker responds, the last verdict stays. */
  async #check(): ReturnType<typeof checkSchemasTopic> {
    const checked = await checkSchemasTopic(this.options);
    if (!checked.ok && checked.error.code !== 'INVALID_CONFIG') return checked;
    if (!checked.ok && this.#safety?.ok !== false)
      this.options.logger.error('schemas topic is unsafe; rejecting writes', { error: checked.error.message });
    this.#safety = checked;
    return checked;
  }

  /** Protects the topic. A failure stops no write, because the controller may be down; the next check tries again. */
  async #protect(): Promise<void> {
    const { logger, topic } = this.options;
    const outcome = await protectSchemasTopic(this.options);
    if (!outcome.ok && outcome.error.code !== this.#protectionProblem?.code)
      logger.warn('failed to protect schemas topic from deletion', { topic, error: outcome.error.message });
    this.#protectionProblem = outcome.ok ? undefined : outcome.error;
  }

  /** Finds the committed end of the log and waits for the reader to reach it, for as long as there are callers. */
  async #runRounds(): Promise<void> {
    this.#isInRound = true;
    for (let failures = 0; this.#callers.size > 0;) {
      const round = ++this.#round;
      const reached = await this.#reachCommittedEnd();
      if (reached.ok && reached.value) this.#callers.wake((first) => first <= round);
      this.#roundProblem = reached.ok ? undefined : reached.error;
      failures = reached.ok ? 0 : failures + 1;
      if (failures > 0) await this.#pause(exponentialBackoffMs(BACKOFF, failures - 1));
    }
    this.#isInRound = false;
  }

  async #reachCommittedEnd(): Promise<Result<boolean>> {
    const leader = await this.#reader.leader();
    if (!leader.ok) return leader;
    const end = await this.#partition.committedEnd(leader.value);
    if (!end.ok) return end;
    return success(await this.#until(() => this.#reader.hasReached(leader.value, end.value), ROUND_MS));
  }

  async #until(isDue: () => boolean, timeoutMs: number): Promise<boolean> {
    const { timers } = this.options.client.options.platform;
    return isDue() || (!this.#isClosed && this.#progress.wait(timers, timeoutMs, isDue));
  }

  #pause(delayMs: number): Promise<void> {
    const { client } = this.options;
    return pause(client.options.platform.timers, delayMs, client.closed);
  }
}
