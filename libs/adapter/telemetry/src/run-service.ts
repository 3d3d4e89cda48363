import type { Logger } from '@milena/platform';
import { SHUTDOWN_PROGRESS } from './stop-child';

/** A service that a process runs until it is signalled to stop. */
export interface Service {
  /** Resolves once the service is serving, which may depend on its peers. Rejects if the service cannot run. */
  start(): Promise<void>;
  /**
   * Shuts the service down cleanly. May be called while `start` is still pending. A shutdown whose duration depends on the
   * stored data calls `onProgress` after each step, of which there must be a finite number.
   */
  stop(onProgress: () => void): Promise<void>;
  /** Whether the service is ready. Called for every readiness probe, at any time. */
  isReady(): boolean;
  /** Returns a human-readable line about what the service is waiting for while it is not ready. */
  whyNotReady(): string | undefined;
  /**
   * Returns what the service is waiting for until it has been in sync once since its start, and undefined from then
   * on. A service without replicas is in sync when it is ready, and sets this to undefined.
   */
  readonly whyNotInSync: (() => string | undefined) | undefined;
  /** Checks whether the service may stop now; the result is served as JSON. Undefined if the service may always stop. */
  readonly checkRestart: (() => Promise<{ readonly safe: boolean }>) | undefined;
}

export interface RunServiceOptions {
  /** Prefix of the line on stderr that explains why the process exits. */
  readonly name: string;
  readonly logger: Logger;
  /** If `stop` reports no progress for this long, the process exits with code 1. */
  readonly stallTimeoutMs: number;
  /**
   * What SIGHUP does. `stops` is for a command that belongs to a terminal, and `handled` for a service with a listener
   * of its own. Default: `ignored`, which is logged.
   */
  readonly hangup?: 'ignored' | 'stops' | 'handled';
  /** Set in the child of a supervisor, which forwards signals that may already have reached the whole process group. */
  readonly ignoresSecondSignal?: boolean;
}

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;
/** Signals within this time count as one, because a terminal's Ctrl-C also reaches the process through its parents. */
const SAME_SIGNAL_MS = 500;
/** Minimum time between two reports of progress to the parent process. */
const PROGRESS_INTERVAL_MS = 100;

/**
 * Runs a service for the lifetime of the process. SIGTERM, SIGINT, or the exit of a parent with an IPC channel
 * stops the service; the exit code is 0 after a clean shutdown. A second signal exits immediately. A failed start
 * prints one line and exits with the error's `exitCode`, or with 1. A fatal error, whether reported or uncaught, exits
 * with 1, because the state can no longer be trusted.
 */
export function runService(
  create: (onFatal: (error: unknown) => void) => Pick<Service, 'start' | 'stop'>,
  { name, logger, stallTimeoutMs, hangup = 'ignored', ignoresSecondSignal = false }: RunServiceOptions,
): void {
  let stoppingSince: number | undefined;

  function end(code: number, line?: string): never {
    if (line !== undefined) process.stderr.write(`${name}: ${line}\n`);
    process.exit(code);
  }

  function created(): Pick<Service, 'start' | 'stop'> {
    try {
      return create(fatal);
    } catch (error) {
      return end(exitCodeOf(error), errorText(error));
    }
  }

  function stop(cause: string): void {
    const now = performance.now();
    if (stoppingSince !== undefined) {
      if (!ignoresSecondSignal && now - stoppingSince > SAME_SIGNAL_MS)
        end(1, `${cause} during shutdown; exiting immediately`);
      return;
    }
    stoppingSince = now;
    logger.info('stopping', { cause });
    const deadline = setTimeout(() => end(1, `the shutdown made no progress for ${stallTimeoutMs} ms`), stallTimeoutMs);
    let reportedAt = now;
    const onProgress = (): void => {
      deadline.refresh();
      if (performance.now() - reportedAt < PROGRESS_INTERVAL_MS) return;
      reportedAt = performance.now();
      process.send?.(SHUTDOWN_PROGRESS, () => undefined);
    };
    service.stop(onProgress).then(
      () => {
        clearTimeout(deadline);
        logger.info('stopped', { ms: Math.round(performance.now() - now) });
        end(0);
      },
      (error: unknown) => end(1, `failed to stop: ${errorText(error)}`),
    );
  }

  function fatal(error: unknown): void {
    logger.error('fatal error; exiting', { error });
    end(1, `fatal error: ${errorText(error)}`);
  }

  const service = created();
  for (const signal of SIGNALS) process.on(signal, () => stop(signal));
  if (hangup === 'stops') process.on('SIGHUP', () => stop('SIGHUP'));
  if (hangup === 'ignored') process.on('SIGHUP', () => logger.info('ignoring SIGHUP; SIGTERM stops the service'));
  process.on('disconnect', () => stop('parent process exited'));
  process.channel?.unref();
  process.on('uncaughtException', fatal);
  process.on('unhandledRejection', fatal);
  service.start().catch((error: unknown) => {
    if (stoppingSince === undefined) end(exitCodeOf(error), errorText(error));
  });
}

function exitCodeOf(error: unknown): number {
  const code = error instanceof Error && 'exitCode' in error ? error.exitCode : 1;
  return typeof code === 'number' ? code : 1;
}

function errorText(error: unknown): string {
  return error instanceof Error ? error.message.replaceAll('\n', ' ') : String(error);
}
