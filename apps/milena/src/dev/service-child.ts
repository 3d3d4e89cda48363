import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';

/** Directory of the bundles: this file is bundled into <bundles>/milena/program.js. */
const BUNDLES = join(__dirname, '..');
/**
 * Makes glibc return freed memory to the OS. By default, once a large block has been freed, it retains up to 64 MiB at
 * the top of the heap. glibc reads this variable only at process start.
 */
const FREES_MEMORY = { MALLOC_TRIM_THRESHOLD_: '131072' };

/** Returns the argv that runs one of the bundled apps with the given arguments. */
export function serviceArgv(app: string, ...args: readonly string[]): readonly string[] {
  return [process.execPath, join(BUNDLES, app, 'main.js'), ...args];
}

/**
 * Starts a service in a child process. The child is a session leader, so Ctrl-C reaches only this process, which stops
 * the services in order. If this process is killed, the child stops when its IPC channel closes.
 */
export function spawnService([program = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  return spawn(program, args, {
    env: { ...FREES_MEMORY, ...env },
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
}
