// Programs that use recipes of ZooKeeper clients until they are told to stop, and then say what was wrong.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { python, zookeeperClassPath } from '../prerequisites.mjs';
import { until } from '../process.mjs';

/** Waiting for the last step of everybody, and looking at what they have left behind. */
const endsWithinMs = 90_000;
const shownChars = 2_000;
const file = (name) => join(import.meta.dirname, name);

/** kazoo's lock, election, barrier, queue and counter. */
export const startKazooRecipes = (hosts) => start(python(), [file('kazoo_recipes.py'), hosts]);

/** Curator's InterProcessMutex, LeaderLatch, DistributedAtomicLong and CuratorCache; Java compiles the program as it starts. */
export const startCuratorRecipes = (hosts) =>
  start('java', [
    '-Xmx256m',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    zookeeperClassPath(),
    file('CuratorRecipes.java'),
    hosts,
  ]);

/** `finish` gives `{ done, complaints, longestMs }`: by recipe how often, and how long the slowest step took. */
function start(command, args) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let [said, complaint] = ['', ''];
  child.stdin.on('error', () => {}); // it has ended, and its complaint tells why
  child.stdout.on('data', (chunk) => (said += chunk));
  child.stderr.on('data', (chunk) => (complaint = `${complaint}${chunk}`.slice(-shownChars)));
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
  return {
    async finish() {
      child.stdin.end();
      await until(`${command} to end`, endsWithinMs, hasEnded).catch((error) => {
        error.message += `\n${complaint}`;
        throw error;
      });
      if (child.exitCode !== 0) throw new Error(`${command} ended with ${child.exitCode}\n${complaint}`);
      return JSON.parse(said);
    },
    kill: () => child.kill('SIGKILL'),
  };
}
