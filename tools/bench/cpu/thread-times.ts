// The CPU time of a process by kind of thread, from Linux's /proc.
import { readdirSync, readFileSync } from 'node:fs';

/** The resolution of the times in /proc/PID/stat. */
const TICK_SECONDS = 0.01;

export interface Sample {
  /** Includes the threads that have exited, but is rounded to ticks. */
  processSeconds: number;
  /** By thread ID, exact. */
  threads: Map<string, { kind: keyof ThreadTimes; seconds: number }>;
}
/**
 * Seconds of Node's event loop, of libuv's thread pool and worker threads, of the JIT compiler's threads, and of
 * all others. V8's compiler threads also help its garbage collector.
 */
export interface ThreadTimes {
  main: number;
  pool: number;
  compiler: number;
  other: number;
}

/** By the name of the thread, which Linux cuts to 15 characters. */
const KINDS: Record<string, keyof ThreadTimes> = {
  MainThread: 'main',
  'libuv-worker': 'pool',
  WorkerThread: 'pool',
  V8Worker: 'compiler',
  'C1 CompilerThre': 'compiler',
  'C2 CompilerThre': 'compiler',
};

/** CPU seconds that a process has used, in user and kernel mode. */
export function processSeconds(pid: number) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_SECONDS;
}

export function sampleThreads(pid: number): Sample {
  const threads: Sample['threads'] = new Map();
  for (const id of readdirSync(`/proc/${pid}/task`)) {
    const read = (file: string) => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8').trim();
    try {
      threads.set(id, { kind: KINDS[read('comm')] ?? 'other', seconds: Number.parseInt(read('schedstat')) / 1e9 });
    } catch (error) {
      const hasExited =
        error instanceof Error &&
        'code' in error &&
        (error.code === 'ENOENT' || error.code === 'ESRCH') &&
        id !== `${pid}`;
      if (!hasExited) throw error;
    }
  }
  return { processSeconds: processSeconds(pid), threads };
}

/** The CPU time between two samples of a process. Threads that have exited meanwhile count as `other`. */
export function timesBetween(before: Sample, after: Sample): ThreadTimes {
  const times = { main: 0, pool: 0, compiler: 0, other: 0 };
  for (const [id, { kind, seconds }] of after.threads) times[kind] += seconds - (before.threads.get(id)?.seconds ?? 0);
  const ofLiveThreads = times.main + times.pool + times.compiler + times.other;
  const missing = after.processSeconds - before.processSeconds - ofLiveThreads;
  // User and kernel time are each rounded to a tick.
  if (missing > 2 * TICK_SECONDS) times.other += missing;
  return times;
}
