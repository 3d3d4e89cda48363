// The processes of a host, as /proc shows them. A supervisor's brokers are found even after it has exited.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Returns undefined if the process has ended meanwhile. */
function unlessGone<Value>(action: () => Value) {
  try {
    return action();
  } catch (error) {
    if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ESRCH'))
      return undefined;
    throw error;
  }
}

/** The ids of the processes whose working directory is `directory`, without the shells that watch a supervisor. */
export function processesIn(directory: string) {
  const matches = (pid: string) =>
    readlinkSync(`/proc/${pid}/cwd`) === directory && readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'sh\n';
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && unlessGone(() => matches(name)))
    .map(Number);
}

/** Whether a process may still have open files. The runner is process 1, and does not reap the orphans. */
export const isAlive = (pid: number) =>
  unlessGone(() => !/^State:\s+Z[^]*^Threads:\s+1$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))) ?? false;

/** Whether a process is alive, and no signal has stopped it. */
export const isRunnable = (pid: number) =>
  unlessGone(() => !/^State:\s+[TZ]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))) ?? false;

/** Whether a process that is alive has not mapped the file at `path`. */
export const lacksMapping = (pid: number, path: string) =>
  (unlessGone(() => !readFileSync(`/proc/${pid}/maps`, 'utf8').includes(path)) ?? false) && isAlive(pid);

export function signalAll(pids: number[], signal: NodeJS.Signals) {
  for (const pid of pids) unlessGone(() => process.kill(pid, signal));
}

/** The memory and the file descriptors of a process. */
export const resourcesOf = (pid: number) => ({
  memoryBytes: 1024 * Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]),
  descriptors: readdirSync(`/proc/${pid}/fd`).length,
});
