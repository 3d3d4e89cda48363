// Records with strace the system calls that the event loop of a process makes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { expect, until } from './process.ts';

/** The calls of zero copy, which use only the page cache. An older strace has no name for `cachestat`, and shows no path. */
const WITHOUT_WAIT = /^(cachestat\(|sendfile\(|preadv2\(.*RWF_NOWAIT|fcntl\(.*F_SETFL, \S*O_NOATIME)/;

/**
 * Traces the main thread of a process, and none of its other threads. `stop` returns the calls that name one of `paths`, or
 * a file below one of them, by its path or by a descriptor, and may wait. It throws if the trace has no call on a socket, because strace
 * then has not seen the process at work, or does not show what a descriptor refers to.
 */
export async function traceMainThread(pid: number, paths: readonly string[]) {
  const names = new Set(paths.flatMap((path) => [path, realpathSync(path)]));
  const prefixes = [...names].flatMap((name) => [`${name}/`, `${name}"`, `${name}>`]);
  const strace = spawn('strace', ['-p', `${pid}`, '-y', '-s', '0'], { stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(strace, 'close');
  const seen = { isAttached: false, hasSocket: false, sendfileBytes: 0 };
  const calls: string[] = [];
  createInterface({ input: strace.stderr }).on('line', (line) => {
    seen.isAttached ||= line.includes('attached');
    seen.hasSocket ||= line.includes('<socket:');
    seen.sendfileBytes += Number(/^sendfile\(.* = (\d+)$/.exec(line)?.[1] ?? 0);
    if (prefixes.some((prefix) => line.includes(prefix)) && !WITHOUT_WAIT.test(line)) calls.push(line);
  });
  await until('strace to attach', 10_000, () => seen.isAttached);
  return {
    kill: () => void strace.kill(),
    sendfileBytes: () => seen.sendfileBytes,
    async stop() {
      strace.kill();
      await closed;
      expect(seen.hasSocket, `strace saw no call of process ${pid} on a socket`);
      return calls;
    },
  };
}
