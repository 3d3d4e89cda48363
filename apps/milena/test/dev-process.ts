import { execFile, execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ReadyLine } from '../src/dev/ready-line';

export type { ReadyLine };

/** The repository root, which contains the bundles and is the working directory of started processes. */
export const ROOT = join(__dirname, '..', '..', '..');
const BUNDLES = join(ROOT, 'dist', 'apps');

/** Path of an app's bundle. */
export const bundle = (app: string) => join(BUNDLES, app, 'main.js');

/** Builds the bundles if a source changed. */
export function buildBundles(): void {
  execFileSync(process.execPath, [join(ROOT, 'tools', 'build', 'if-changed.ts')], { cwd: ROOT, stdio: 'ignore' });
}

/** The result of a process that has exited. */
export interface Finished {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a bundle until it exits. */
export function run(app: string, ...args: readonly string[]): Promise<Finished> {
  return runWithInput('', app, ...args);
}

/** Runs a bundle until it exits, with `input` on its stdin. */
export function runWithInput(input: string, app: string, ...args: readonly string[]): Promise<Finished> {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      [bundle(app), ...args],
      { cwd: ROOT, timeout: 20_000 },
      (error, stdout, stderr) => {
        const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        resolve({ code, stdout, stderr });
      },
    );
    child.stdin?.end(input);
  });
}

/** A running process and its captured output. */
export class Running {
  readonly #output = { stdout: '', stderr: '' };
  /** Resolves to the exit code when the process has exited and all its output has been read. */
  readonly ended: Promise<number | null>;

  constructor(readonly child: ChildProcess) {
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (text: string) => (this.#output[name] += text));
    }
    this.ended = once(child, 'close').then(([code]) => code as number | null);
  }

  /** Starts a process; `variables` are added to the environment of this process. */
  static start(argv: readonly string[], variables: Readonly<Record<string, string>> = {}): Running {
    const [program = '', ...args] = argv;
    const env = { ...process.env, ...variables };
    return new Running(spawn(program, args, { cwd: ROOT, env, stdio: ['ignore', 'pipe', 'pipe'] }));
  }

  get stdout(): string {
    return this.#output.stdout;
  }

  get stderr(): string {
    return this.#output.stderr;
  }

  /** Resolves to the first line of stdout; rejects with stderr if the process exits first. */
  async firstLine(): Promise<string> {
    const line = once(createInterface({ input: this.child.stdout! }), 'line').then(([text]) => text as string);
    const ended = this.ended.then((code) => Promise.reject(new Error(`ended with ${code}: ${this.stderr}`)));
    return Promise.race([line, ended]);
  }

  /** Resolves when stderr contains `text`; rejects with stderr when the process ends before. */
  logged(text: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.stderr.includes(text)) resolve();
      };
      this.child.stderr?.on('data', check);
      check();
      void this.ended.then((code) => reject(new Error(`ended with ${code}: ${this.stderr}`)));
    });
  }

  /** Sends SIGTERM and resolves to the exit code. */
  async stop(): Promise<number | null> {
    this.child.kill('SIGTERM');
    return this.ended;
  }
}

/** Starts `milena dev --json --any-port`, and resolves to the process and its ready line. */
export async function startDev(data: string, ...args: readonly string[]): Promise<{ dev: Running; ready: ReadyLine }> {
  const dev = Running.start([
    process.execPath,
    bundle('milena'),
    'dev',
    '--json',
    '--any-port',
    '--data',
    data,
    ...args,
  ]);
  return { dev, ready: JSON.parse(await dev.firstLine()) as ReadyLine };
}
