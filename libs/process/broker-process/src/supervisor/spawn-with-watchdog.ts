import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Logger } from '@milena/platform';

const SHELL = '/bin/sh';
/** Waits for a line, and kills process $1 if the input ends first. systemd sends SIGTERM to all processes of a unit. */
const WATCHDOG_SCRIPT = 'trap "" HUP INT TERM; read -r line || kill -KILL "$1"';
/** Waits for a line and becomes the program in its arguments, or exits if the input ends first. */
const START_SCRIPT = 'read -r line && exec "$@" </dev/null';

export interface WatchedSpawnOptions {
  /** The executable and its arguments. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  readonly spawn: (program: string, args: readonly string[], options: SpawnOptions) => ChildProcess;
}

/**
 * Starts a child that is killed as soon as this process ends, for whatever reason. The child has an IPC channel, and its
 * stderr is a pipe.
 *
 * The program runs only once its watchdog does. On a busy machine, starting a process takes long enough for this one to
 * be killed between the two.
 */
export function spawnWithWatchdog(options: WatchedSpawnOptions): ChildProcess {
  const { argv, env, spawn } = options;
  const hasShell = existsSync(SHELL);
  const [program = '', ...args] = hasShell ? [SHELL, '-c', START_SCRIPT, 'milena-broker', ...argv] : argv;
  const child = spawn(program, args, { env, stdio: ['pipe', 'inherit', 'pipe', 'ipc'] });
  if (child.pid === undefined) return child;
  startWatchdog(child, options);
  child.stdin?.on('error', () => undefined).end('\n');
  return child;
}

/**
 * A child that is blocked or stopped cannot notice by itself that its parent has ended, and Node.js has no
 * PR_SET_PDEATHSIG. A shell therefore waits on a pipe that the kernel closes when this process ends. The shell has its
 * own process group, so that it is not stopped together with the child.
 */
function startWatchdog(child: ChildProcess, { logger, spawn }: WatchedSpawnOptions): void {
  const warn = (error: unknown): void =>
    logger.warn('failed to start a watchdog; the broker would outlive its supervisor while it is blocked', { error });
  try {
    const args = ['-c', WATCHDOG_SCRIPT, 'milena-watchdog', `${child.pid}`];
    const watchdog = spawn(SHELL, args, { stdio: ['pipe', 'ignore', 'ignore'], detached: true, env: {} });
    watchdog.on('error', warn).stdin?.on('error', () => undefined);
    // The process id is free again, and must not be killed later.
    child.once('exit', () => watchdog.stdin?.end('\n'));
  } catch (error) {
    warn(error);
  }
}
