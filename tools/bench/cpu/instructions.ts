// Counts the instructions of processes with `perf stat`. Most virtual machines have no such counter.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { run } from '../../conformance/harness/process.ts';

const PERF_STAT = ['stat', '--field-separator', ',', '--event', 'instructions'];

/**
 * Returns the number of instructions in the CSV output of `perf stat`, or undefined if none were counted. A CPU with two
 * kinds of cores has a line for each kind.
 */
export function parseInstructions(output: string) {
  const counts = [...output.matchAll(/^(\d+),[^,]*,(?:\w+\/)?instructions\b/gm)].map(([, count]) => Number(count));
  return counts.reduce((sum, count) => sum + count, 0) || undefined;
}

export async function canCountInstructions() {
  const probe = await run('perf', [...PERF_STAT, '--', 'true']).catch(() => undefined);
  return probe !== undefined && parseInstructions(probe.stderr) !== undefined;
}

/** Starts counting, and returns a function that stops and resolves to the count. That function throws without a count. */
export async function countInstructions(pids: readonly number[]) {
  // perf starts the command when its counters are ready, and stops them when the command ends.
  const perf = spawn('perf', [...PERF_STAT, '--pid', pids.join(), '--', 'sh', '-c', 'echo; exec cat']);
  const output = text(perf.stderr);
  await Promise.race([once(perf.stdout, 'data'), output]);
  return async () => {
    perf.stdin.end();
    const count = parseInstructions(await output);
    if (count === undefined) throw new Error(`perf stat counted no instructions: ${await output}`);
    return count;
  };
}
