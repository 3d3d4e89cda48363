import { exponentialBackoffMs, type Backoff } from '@milena/model';
import type { Counter } from './meter';
import type { Platform } from './platform';
import type { Timer } from './timers';

/** The ports that a `BackgroundTask` uses. */
export type TaskPlatform = Pick<Platform, 'clock' | 'timers' | 'meter'>;

/** What a `BackgroundTask` does, and when it repeats. */
export interface BackgroundTaskOptions {
  /** The label `task` of the metrics, in kebab case. It is a constant: tasks of the same kind share their series. */
  readonly name: string;
  /** Does the work once, and reports an expected failure with `fail`. An exception is a bug, and is not caught. */
  readonly run: () => void | Promise<void>;
  /** The delay from the end of a run to the next one. Without it, the task runs only when it is triggered. */
  readonly intervalMs?: number;
  /** The delays before the retries of a failed run. Without it, the task continues as after any other run. */
  readonly backoff?: Backoff;
}

/**
 * Work that a server does outside any request: periodically, after an event, or until it succeeds. Its runs never
 * overlap, and several triggers lead to one run. A new task is idle until `trigger` or `runNow` is called.
 */
export class BackgroundTask {
  readonly #platform: TaskPlatform;
  readonly #options: BackgroundTaskOptions;
  readonly #runsTotal: Counter;
  readonly #failuresTotal: Counter;
  readonly #closing = new AbortController();
  /** A task that is `stopped` does not schedule a run by itself. */
  #state: 'started' | 'stopped' | 'closed' = 'stopped';
  #next: { readonly atMs: number; readonly timer: Timer; readonly isRetry: boolean } | undefined;
  #current: { error?: string; isDueAgain?: true } | undefined;
  #ended: Promise<void> = Promise.resolve();
  #requested: Promise<void> | undefined;
  #failures = 0;
  #lastError: string | undefined;

  constructor(platform: TaskPlatform, options: BackgroundTaskOptions) {
    this.#platform = platform;
    this.#options = options;
    const { meter } = platform;
    const labels = { task: options.name };
    this.#runsTotal = meter.counter('milena_background_task_runs_total', 'Runs of a background task.', labels);
    this.#failuresTotal = meter.counter('milena_background_task_failures_total', 'Runs that failed.', labels);
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Aborts when the task is closed. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /** Whether a run is in progress. An asynchronous run ends a microtask after its function returns. */
  get isRunning(): boolean {
    return this.#current !== undefined;
  }

  /** Whether a run is scheduled or in progress. */
  get isBusy(): boolean {
    return this.#next !== undefined || this.isRunning;
  }

  /** Why the last run that has ended failed; undefined if it succeeded. */
  get lastError(): string | undefined {
    return this.#lastError;
  }

  /**
   * Schedules a run after `delayMs`, unless one is scheduled earlier. If a run is in progress by then, the new one
   * follows it. A trigger does not shorten a backoff, so frequent events cannot flood a peer that is failing.
   */
  trigger(delayMs = 0): void {
    if (this.#state === 'closed') return;
    this.#state = 'started';
    const next = this.#next;
    if (next !== undefined && (next.isRetry || next.atMs <= this.#platform.clock.monotonicMs() + delayMs)) return;
    this.#schedule(delayMs, false);
  }

  /**
   * Runs the task in this call, also during a backoff, or else right after the run in progress. Resolves when that new
   * run has ended, or without a run if the task is closed first.
   */
  runNow(): Promise<void> {
    if (this.#state === 'closed') return Promise.resolve();
    this.#state = 'started';
    if (this.#current === undefined) return this.#run();
    return (this.#requested ??= this.#ended.then(() => {
      this.#requested = undefined;
      return this.#state === 'started' ? this.runNow() : undefined;
    }));
  }

  /** Marks the run in progress as failed. The caller logs the failure, because it has the facts. */
  fail(reason: string): void {
    if (this.#current !== undefined) this.#current.error = reason;
  }

  /** Cancels the next run and forgets earlier failures. The task runs again when it is triggered. */
  stop(): void {
    if (this.#state === 'started') this.#state = 'stopped';
    this.#cancelNext();
    delete this.#current?.isDueAgain;
    this.#failures = 0;
    this.#lastError = undefined;
  }

  /** Stops the task for good, and aborts `signal`. A run in progress continues until it checks that or `isClosed`. */
  close(): void {
    this.#state = 'closed';
    this.#cancelNext();
    this.#closing.abort();
  }

  /** Resolves when the run in progress, if any, has ended. */
  ended(): Promise<void> {
    return this.#ended;
  }

  #schedule(delayMs: number, isRetry: boolean): void {
    const { clock, timers } = this.#platform;
    this.#cancelNext();
    const timer = timers.after(Math.max(0, delayMs), () => {
      this.#next = undefined;
      if (this.#current === undefined) void this.#run();
      else this.#current.isDueAgain = true;
    });
    this.#next = { atMs: clock.monotonicMs() + delayMs, timer, isRetry };
  }

  #cancelNext(): void {
    this.#next?.timer.cancel();
    this.#next = undefined;
  }

  #run(): Promise<void> {
    this.#cancelNext();
    this.#current = {};
    this.#runsTotal.add(1);
    const running = this.#options.run();
    if (running instanceof Promise) this.#ended = running.then(() => this.#end());
    else this.#end();
    return this.#ended;
  }

  #end(): void {
    const { intervalMs, backoff } = this.#options;
    const { error, isDueAgain = false } = this.#current ?? {};
    this.#current = undefined;
    if (error !== undefined) this.#failuresTotal.add(1);
    if (this.#state !== 'started') return;
    this.#lastError = error;
    this.#failures = error === undefined ? 0 : this.#failures + 1;
    if (error !== undefined && backoff !== undefined)
      return this.#schedule(exponentialBackoffMs(backoff, this.#failures - 1), true);
    if (isDueAgain) this.trigger();
    else if (intervalMs !== undefined) this.trigger(intervalMs);
  }
}
