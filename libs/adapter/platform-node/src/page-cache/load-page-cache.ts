import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import type { Logger, PageCache } from '@milena/platform';
import { LinuxPageCache } from './linux-page-cache';
import { CACHESTAT, loadSystemCalls } from './system-calls';

const TRIAL_TIMEOUT_MS = 30_000;

/** Returns the `PageCache` of this machine. If it has none, logs why and returns undefined. */
export function loadPageCache(logger: Logger): PageCache | undefined {
  try {
    if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch))
      throw new Error('the platform is not Linux on x64 or arm64');
    if (/^Seccomp:\s*2$/m.test(readFileSync('/proc/self/status', 'utf8'))) tryInChildProcess();
    const calls = loadSystemCalls();
    // A call that the kernel executes rejects the descriptor.
    const check = (name: string, _result: number): void => {
      const errno = calls.errno();
      if (errno !== constants.errno.EBADF) throw new Error(`${name} fails with ${getSystemErrorName(-errno)}`);
    };
    check('cachestat', calls.cachedPages(-1, 0, 1));
    check('preadv2', calls.readWithoutWaiting(-1, Buffer.alloc(1), 0));
    check('sendfile', calls.sendfile(-1, -1, 0, 1));
    return new LinuxPageCache(calls);
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/\n.*/s, '') : String(error);
    logger.info('zero copy is not available; records are read and verified', { reason });
    return undefined;
  }
}

/** A seccomp filter may kill the caller of a system call that it does not list, as systemd's does by default. */
function tryInChildProcess(): void {
  const koffi = createRequire(__filename).resolve('koffi');
  const program = `
    const libc = require(process.argv[1]).load('libc.so.6');
    const call = (name, ...values) => libc.func(name, 'long', values.map(() => 'long'))(...values);
    call('syscall', ${CACHESTAT}, -1, 0, 0, 0);
    call('preadv2', -1, 0, 0, 0, 8);
    call('sendfile', -1, -1, 0, 0);`;
  const options = { env: {}, stdio: 'ignore', timeout: TRIAL_TIMEOUT_MS } as const;
  const { status, signal, error } = spawnSync(process.execPath, ['-e', program, koffi], options);
  if (status !== 0) throw new Error(`a trial of the system calls ended with ${error?.message ?? signal ?? status}`);
}
