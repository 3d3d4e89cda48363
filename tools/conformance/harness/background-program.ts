// Runs a third-party server or application beside a case.
import { spawn } from 'node:child_process';
import { expect, until, type Condition } from './process.ts';

/** Characters of its output that are retained for a failure report. */
const OUTPUT_CHARS = 6_000;

/** JVM options that limit the log of a program with slf4j-simple to warnings and errors. */
export const JAVA_WARNINGS_ONLY = '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn';

/**
 * Starts a program. `name` is for messages.
 * @param env Added to the environment of this process.
 */
export function startProgram(name: string, [command, ...args]: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn(command!, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...env } });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output = `${output}${chunk}`.slice(-OUTPUT_CHARS)));
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
  return {
    pid: child.pid!,
    /** The end of what the program has printed. */
    output: () => `--- ${name}\n${output}`,
    /** Like `until`, but fails at once if the program has ended. */
    until: <Value>(what: string, timeoutMs: number, condition: Condition<Value>) =>
      until<Value>(what, timeoutMs, () => {
        expect(!hasEnded(), `${name} has ended with ${child.exitCode ?? child.signalCode}`);
        return condition();
      }),
    async kill(signal: NodeJS.Signals = 'SIGKILL', timeoutMs = 60_000) {
      child.kill(signal);
      await until(`${name} to end`, timeoutMs, hasEnded);
    },
  };
}

export type Program = ReturnType<typeof startProgram>;
