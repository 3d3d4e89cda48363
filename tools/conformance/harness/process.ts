// Small pieces every case needs: run a command to its end, wait for a condition with a deadline.
import { spawn } from 'node:child_process';
import { performance } from 'node:perf_hooks';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';

/** The factor by which `--patient` extends the deadlines of a case. */
const timeoutFactor = Number(process.env.CONFORMANCE_TIMEOUT_FACTOR ?? 1);

export interface RunOptions {
  timeoutMs?: number | undefined;
  /** Standard input, or a function that writes it. */
  input?: string | ((stdin: Writable) => unknown) | undefined;
  cwd?: string | undefined;
  /** Added to the environment of this process. */
  env?: NodeJS.ProcessEnv | undefined;
  /** Resolve on any exit code. */
  anyExit?: boolean | undefined;
  /** Receives each line of standard error while the command runs. */
  onStderrLine?: ((line: string) => unknown) | undefined;
}

/** How a command ended, and its output. `code` is null if a signal ended it. */
export interface RunResult {
  code: number | null;
  signal: NodeJS.Signals | null;
  stdout: string;
  stderr: string;
}

/** Runs a command to its end; rejects when it exits non-zero (unless `anyExit`) or outlives `timeoutMs`. */
export function run(
  command: string,
  args: readonly string[],
  { timeoutMs = 60_000, input, cwd, env, anyExit = false, onStderrLine }: RunOptions = {},
): Promise<RunResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      env: { ...process.env, ...env },
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    });
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    child.stdout?.on('data', (chunk: Buffer) => out.push(chunk));
    child.stderr?.on('data', (chunk: Buffer) => err.push(chunk));
    if (onStderrLine !== undefined && child.stderr !== null) createInterface(child.stderr).on('line', onStderrLine);
    // With `anyExit`, the timeout may be how the caller ends the command.
    const timer = setTimeout(() => child.kill('SIGKILL'), anyExit ? timeoutMs : timeoutMs * timeoutFactor);
    if (input !== undefined && child.stdin !== null) {
      child.stdin.on('error', () => {}); // a client that exits early closes its input; its exit code reports that
      if (typeof input === 'string') child.stdin.end(input);
      else input(child.stdin);
    }
    child.on('error', (error) => (clearTimeout(timer), reject(error)));
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      const result = { code, signal, stdout: Buffer.concat(out).toString(), stderr: Buffer.concat(err).toString() };
      if (code === 0 || anyExit) resolve(result);
      else
        reject(
          new Error(
            `${command} ${args.join(' ')}: exit ${code ?? signal}\n${result.stderr.slice(-2000)}${result.stdout.slice(-1000)}`,
          ),
        );
    });
  });
}

/** Returns false or undefined while it does not hold. */
export type Condition<Value> = () => Value | false | undefined | Promise<Value | false | undefined>;

/** Polls `condition` until it returns something other than false or undefined, and returns that value. */
export async function until<Value>(what: string, timeoutMs: number, condition: Condition<Value>): Promise<Value> {
  const deadline = performance.now() + timeoutMs * timeoutFactor;
  for (;;) {
    const value = await condition();
    if (value !== false && value !== undefined) return value;
    if (performance.now() > deadline)
      throw new Error(`gave up after ${timeoutMs * timeoutFactor} ms waiting for ${what}`);
    await delay(50);
  }
}

/** Like `until`, with a second between attempts, for a condition that starts a program. */
export const untilSlowly = <Value>(what: string, timeoutMs: number, condition: Condition<Value>) =>
  until<Value>(what, timeoutMs, async () => (await condition()) || delay(1_000, false as const));

/** Throws with `message` unless `condition` holds. */
export function expect(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(message);
}

/**
 * Returns a copy of `error` with `details` below its message and below its stack trace. Appending to `error.message`
 * does not work: the message of a DOMException is read-only, and the stack of an AssertionError is already formatted.
 */
export function withDetails(error: unknown, details: string) {
  const { message, stack, cause } = error instanceof Error ? error : new Error(String(error));
  const detailed = new Error(`${message}\n${details}`, cause === undefined ? {} : { cause });
  return Object.assign(detailed, { stack: `${stack}\n${details}` });
}

/** Returns the first capture group of `pattern` in `text`; throws when the pattern does not match. */
export function capture(pattern: RegExp, text: string) {
  const match = pattern.exec(text);
  expect(match !== null, `no match for ${pattern} in: ${text.slice(0, 2000)}`);
  return match[1]!;
}

/** Median and worst of some milliseconds, as text. */
export function spread(values: readonly number[]) {
  const sorted = [...values].sort((left, right) => left - right);
  const at = (share: number) => Math.round(sorted[Math.floor(sorted.length * share)] ?? NaN);
  return `median ${at(0.5)} ms, p99 ${at(0.99)} ms, worst ${Math.round(sorted.at(-1) ?? NaN)} ms, n=${sorted.length}`;
}

/** The median; the upper one for an even number of values, and NaN for none. */
export const median = (values: readonly number[]) =>
  values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)] ?? NaN;
