import type { ChildProcess } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { loadConfig, propertiesText, type NodeConfig } from '@milena/config';
import { parseEndpoint, type Endpoint } from '@milena/model';
import { spawnService } from '../../../apps/milena/src/dev/service-child.ts';
import { stopChild } from '../../../libs/adapter/telemetry/src/stop-child.ts';
import type { NodePlan } from './cluster-plan.ts';

/** The time without progress after which a node that is stopping is killed. */
const STALL_TIMEOUT_MS = 60_000;

/** The directory and environment shared by the processes of a lab cluster. */
export interface LabNodeContext {
  readonly dir: string;
  readonly milenaBundle: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Called when a process exits unexpectedly. */
  readonly onLost: (failure: CommandFailure) => void;
}

/** A node of a lab cluster, running in a child process that can be stopped, killed and restarted. */
export class LabNode {
  readonly role: NodePlan['role'];
  readonly id: number;
  readonly listeners: NodePlan['listeners'];
  readonly config: NodeConfig;
  readonly #configFile: string;
  private readonly place: LabNodeContext;
  #process: ChildProcess | undefined;

  /** Writes the node's configuration file. Throws a CommandFailure if the configuration is invalid. */
  constructor({ role, id, listeners, settings }: NodePlan, place: LabNodeContext) {
    this.place = place;
    const dir = join(place.dir, `${role}-${id}`);
    mkdirSync(dir, { recursive: true });
    const file = join(dir, 'server.properties');
    writeFileSync(file, propertiesText({ ...settings, 'log.dirs': join(dir, 'data') }));
    const loaded = loadConfig({ file, environment: place.environment, hostname: hostname() });
    if (!loaded.ok) throw new CommandFailure(2, loaded.problems.join('\n'));
    [this.role, this.id, this.listeners, this.config, this.#configFile] = [role, id, listeners, loaded.config, file];
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Returns the address of one of the node's listeners. */
  endpoint(listener: string): Endpoint {
    return parseEndpoint(this.listeners[listener] ?? '') ?? { host: '', port: 0 };
  }

  start(): void {
    const { milenaBundle, environment, onLost } = this.place;
    const started = spawnService([process.execPath, milenaBundle, 'server', '--config', this.#configFile], environment);
    this.#process = started;
    const lost = (how: string): void => {
      if (this.#process === started)
        onLost(new CommandFailure(1, `lab ${this.role} ${this.id} exited unexpectedly: ${how}`));
    };
    started.on('error', (error) => lost(error.message));
    started.on('exit', (code, signal) => lost(signal ?? `code ${code}`));
  }

  /** Sends SIGKILL without waiting for the process to exit. */
  kill(): void {
    this.#process?.kill('SIGKILL');
  }

  /** Sends a signal and resolves when the process has exited. SIGTERM starts a controlled shutdown. */
  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    if (signal === 'SIGKILL') running?.kill(signal);
    if (running !== undefined) await stopChild(running, { stallTimeoutMs: STALL_TIMEOUT_MS, onProgress() {} });
  }
}
