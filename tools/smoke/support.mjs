// What the steps of both smoke tests share.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';

/** Long, because an emulator is many times slower than the real machine. */
export const WAIT_MS = 180_000;

/**
 * Polls `condition` until it is true.
 * @param {string} what
 * @param {() => boolean | Promise<boolean>} condition
 */
export async function until(what, condition) {
  const deadline = performance.now() + WAIT_MS;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`gave up after ${WAIT_MS} ms waiting until ${what}`);
    await delay(100);
  }
}

/**
 * The names in a directory that match `pattern`.
 * @param {string} directory
 * @param {RegExp} pattern
 */
export const namesIn = (directory, pattern) => readdirSync(directory).filter((name) => pattern.test(name));

/**
 * Starts a script with the runtime of this process, and resolves on its first line of output. `stop` sends a signal, and
 * resolves to the exit code.
 * @param {string[]} args
 */
export async function startScript(args) {
  const permissions = process.versions.deno === undefined ? [] : ['run', '-A'];
  const child = spawn(process.execPath, [...permissions, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let log = '';
  child.stderr.on('data', (chunk) => (log = `${log}${chunk}`.slice(-20_000)));
  const kill = () => child.kill();
  process.once('exit', kill);
  const exited = once(child, 'exit').finally(() => process.off('exit', kill));
  /** @type {string} */
  const line = await new Promise((resolve, reject) => {
    createInterface({ input: child.stdout }).once('line', resolve);
    child.once('close', (code) => reject(new Error(`${args.join(' ')}: exit ${code}\n${log}`)));
  });
  return {
    line,
    log: () => log,
    async stop(/** @type {NodeJS.Signals} */ signal) {
      // Deno's `child.kill` also ends a child that handles the signal.
      if (child.exitCode === null && child.signalCode === null) process.kill(Number(child.pid), signal);
      return (await exited)[0];
    },
  };
}
