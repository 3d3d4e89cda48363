// Runs programs that exercise ZooKeeper client recipes until stopped, and then report violations.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { python, zookeeperClassPath } from '../prerequisites.ts';
import { until, withDetails } from '../process.ts';

/** Time for all participants to finish their last step and for the final checks. */
const endsWithinMs = 90_000;
const shownChars = 2_000;
const file = (name: string) => join(import.meta.dirname, name);

/** kazoo's lock, election, barrier, queue and counter. */
export const startKazooRecipes = (hosts: string) => start(python(), [file('kazoo_recipes.py'), hosts]);

/** Curator's InterProcessMutex, LeaderLatch, DistributedAtomicLong and CuratorCache; Java compiles the program as it starts. */
export const startCuratorRecipes = (hosts: string) =>
  start('java', [
    '-Xmx256m',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    zookeeperClassPath(),
    file('CuratorRecipes.java'),
    hosts,
  ]);

/** The report of a recipe program, by recipe: how often it was done, and its slowest step. */
export interface RecipeReport {
  done: Record<string, number>;
  complaints: string[];
  longestMs: Record<string, number>;
}

/**
 * Starts a recipe program. `finish` returns `{ done, complaints, longestMs }`, with counts and slowest step by recipe.
 */
function start(command: string, args: string[]) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let output = '';
  let complaint = '';
  child.stdin.on('error', () => {}); // the process exited; its stderr has the reason
  child.stdout.on('data', (chunk: Buffer) => (output += chunk));
  child.stderr.on('data', (chunk: Buffer) => (complaint = `${complaint}${chunk}`.slice(-shownChars)));
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
  return {
    async finish(): Promise<RecipeReport> {
      child.stdin.end();
      await until(`${command} to end`, endsWithinMs, hasEnded).catch((error: Error) => {
        throw withDetails(error, complaint);
      });
      if (child.exitCode !== 0) throw new Error(`${command} ended with ${child.exitCode}\n${complaint}`);
      return JSON.parse(output);
    },
    kill: () => child.kill('SIGKILL'),
  };
}
