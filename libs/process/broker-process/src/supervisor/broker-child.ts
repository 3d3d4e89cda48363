import { spawn, type ChildProcess } from 'node:child_process';
import type { Platform } from '@milena/platform';
import { shutdownStallTimeoutMs, stopChild } from '@milena/service-process';
import { BrokerRequests } from './broker-requests';
import { LineSplitter } from './line-splitter';
import type { BrokerExit } from './restart-policy';
import { spawnWithWatchdog } from './spawn-with-watchdog';
import type { BrokerMessage } from './supervisor-messages';

const LINE_LENGTH_MAX = 1024 * 1024;
/** Maximum length of the last line of a broker in the description of its exit. */
const ERROR_LINE_LENGTH_MAX = 1_000;

export interface BrokerChildOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  /** The executable and its arguments. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Writes a line of a broker's logger to the log of this process. Returns false if the line is something else. */
  readonly relayLogLine: (line: string) => boolean;
}

/** How a broker's process ended, and the same as a phrase that follows the broker's name. */
export interface DescribedExit extends BrokerExit {
  readonly description: string;
}

/** One process of a supervised broker. */
export class BrokerChild {
  /** Resolves when the process has exited and its output has been logged. Never rejects. */
  readonly exited: Promise<DescribedExit>;
  readonly #process: ChildProcess;
  #requests: BrokerRequests | undefined;
  #servingSinceMs: number | undefined;
  /** The last line that did not come from the broker's logger, which is where a broker prints why it exits. */
  #errorLine = '';

  constructor(private readonly options: BrokerChildOptions) {
    const { argv, environment, platform } = options;
    const child = spawnWithWatchdog({ argv, env: environment, logger: platform.logger, spawn });
    this.#process = child;
    const lines = new LineSplitter(LINE_LENGTH_MAX);
    child.stderr?.setEncoding('utf8').on('data', (text: string) => this.#log(lines.push(text)));
    child.stderr?.on('error', () => undefined);
    child.on('message', (message: BrokerMessage) => this.#handle(message));
    child.on('error', (error) => (this.#errorLine = error.message));
    this.exited = new Promise((resolve) =>
      child.once('close', (code, signal) => {
        this.#log(lines.end());
        this.#requests?.close();
        resolve(this.#exit(code, signal));
      }),
    );
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Undefined while the process loads the program, and handles neither requests nor signals. */
  get requests(): BrokerRequests | undefined {
    return this.#requests;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.kill(signal);
  }

  /** Shuts the broker down, and resolves like `exited`. Kills the process if its shutdown is stuck. */
  async stop(onProgress: () => void): Promise<DescribedExit> {
    await stopChild(this.#process, {
      stallTimeoutMs: shutdownStallTimeoutMs({ isBroker: true, level: 1 }),
      onProgress,
    });
    return this.exited;
  }

  #handle(message: BrokerMessage): void {
    const { clock, timers } = this.options.platform;
    if (message.type === 'response') this.#requests?.handleResponse(message.id, message.response);
    else if (message.type === 'serving') this.#servingSinceMs = clock.monotonicMs();
    // A request that cannot be sent ends when the process has exited.
    else if (message.type === 'loaded')
      this.#requests = new BrokerRequests(timers, (request) => this.#process.send(request, () => undefined));
  }

  #log(lines: readonly string[]): void {
    for (const line of lines) {
      if (line === '' || this.options.relayLogLine(line)) continue;
      this.#errorLine = line.slice(0, ERROR_LINE_LENGTH_MAX);
      this.options.platform.logger.warn('broker wrote to stderr', { line });
    }
  }

  #exit(code: number | null, signal: NodeJS.Signals | null): DescribedExit {
    const since = this.#servingSinceMs;
    const errorLine = code === 0 || this.#errorLine === '' ? '' : ` (${this.#errorLine})`;
    return {
      exitCode: code ?? undefined,
      servedMs: since === undefined ? undefined : this.options.platform.clock.monotonicMs() - since,
      description: signal === null ? `exited with code ${code}${errorLine}` : `was killed by ${signal}`,
    };
  }
}
