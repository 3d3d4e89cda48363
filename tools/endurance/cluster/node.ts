// One service on its own host, with its own clock and, for brokers or a controller, its own volume. Milena's broker
// service is a supervisor with several brokers.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { SERVICE_OF } from '../../build/services.ts';
import { onHost, type Host } from '../../conformance/harness/hosts/network.ts';
import type { History } from '../history.ts';
import { clockOffsetLibrary } from '../prerequisites.ts';
import type { System } from './cluster.ts';
import { isAlive, processesIn, resourcesOf, signalAll } from './processes.ts';
import type { mountXfsVolume } from '../../conformance/harness/xfs-volume.ts';

/** Longer than Apache Kafka's controlled shutdown takes on a healthy cluster, and than Milena's ever does. */
const STOP_TIMEOUT_MS = 45_000;
/** The default of `broker.node.id.step`. */
const NODE_ID_STEP = 1000;
/**
 * Real controllers have their own cores. Here the active one responds to 18 nodes that share two cores with it. At the
 * same priority it needs a tenth of a core, but waits for it so long that cluster health reports a saturated event loop.
 */
const CONTROLLER_PRIORITY = ['nice', '-n', '-5'];

export type NodeRole = 'controller' | 'broker' | 'gateway' | 'shim' | 'registry';

/** The log files of a run. */
export interface Logs {
  /** Creates a file, and returns the function that appends a line. */
  open: (name: string) => (line: string) => void;
}

interface NodeOptions {
  host: Host;
  role: NodeRole;
  id: number | undefined;
  volume: Awaited<ReturnType<typeof mountXfsVolume>> | undefined;
  directory: string;
  system: System;
  history: History;
  logs: Logs;
}

export class Node {
  readonly host: Host;
  readonly name: string;
  readonly role: NodeRole;
  readonly processRole: keyof typeof SERVICE_OF;
  readonly id: number | undefined;
  /** The `brokers` of the host in the cluster file. */
  brokerCount: number | undefined;
  /** The node ids of all processes, of which `id` is the first. */
  readonly ids: number[];
  readonly volume: NodeOptions['volume'];
  readonly directory: string;
  readonly service: string;
  /** What `milena cluster init` writes for this host. */
  readonly hostDirectory: string;
  readonly logDirectory: string;
  #child: ChildProcess | undefined;
  /** Resolves when the last process of the service has ended. */
  #ended = Promise.resolve();
  #system;
  #history;
  #log;
  /** Whether an exit is expected, as on a failed disk. Any other exit is a violation. */
  mayExit = false;
  /** Whether the running process has logged that it is ready. Apache Kafka has no other sign of that. */
  hasLoggedReady = false;
  /** How often the supervisor has logged the exit of a broker. */
  brokerExitCount = 0;

  constructor({ host, role, id, volume, directory, system, history, logs }: NodeOptions) {
    this.host = host;
    this.name = host.name;
    this.role = role;
    this.processRole = this.role === 'shim' ? 'zookeeper' : this.role;
    this.id = id;
    this.brokerCount = this.role === 'broker' ? system.brokersPerMachine : undefined;
    this.ids = id === undefined ? [] : Array.from({ length: this.brokerCount ?? 1 }, (_, at) => id + at * NODE_ID_STEP);
    this.volume = volume;
    this.directory = join(directory, host.name);
    this.service = SERVICE_OF[this.processRole];
    this.hostDirectory = join(directory, 'cluster', 'hosts', host.name);
    this.logDirectory = volume === undefined ? '' : join(volume.directory, 'data');
    this.#system = system;
    this.#history = history;
    this.#log = logs.open(host.name);
    mkdirSync(this.directory);
    writeFileSync(this.clockFile, Buffer.alloc(8));
  }

  get isRunning() {
    return this.#child !== undefined;
  }

  /** Starts the service unless it runs. */
  start() {
    if (this.isRunning) return;
    const { argv, env } = this.#system.commandOf(this);
    const priority = this.role === 'controller' ? CONTROLLER_PRIORITY : [];
    const [program, ...args] = onHost(this.host, ...priority, ...argv);
    const clock = { LD_PRELOAD: clockOffsetLibrary, CLOCK_OFFSET_FILE: this.clockFile };
    const child = spawn(program!, args, { cwd: this.directory, env: { PATH: process.env.PATH, ...clock, ...env } });
    let lastLine = '';
    this.#child = child;
    this.hasLoggedReady = false;
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        lastLine = line;
        this.#log(line);
        const { warning, isReady = false, isBrokerExit = false } = this.#system.readLogLine(line);
        if (warning !== undefined) this.#history.report('warning', this.name, warning);
        if (isBrokerExit) this.brokerExitCount += 1;
        if (isBrokerExit && !this.mayExit) this.#history.report('violation', this.name, `a broker exited: ${line}`);
        this.hasLoggedReady ||= isReady;
      });
    const orphansEnded = once(child, 'exit').then(([, signal]) => this.#awaitOrphans(signal));
    this.#ended = Promise.all([once(child, 'close'), orphansEnded]).then(([[code, signal]]) => {
      this.#child = undefined;
      this.#log(`== exited with ${code ?? signal}`);
      if (!this.mayExit) this.#history.report('violation', this.name, `exited with ${code ?? signal}: ${lastLine}`);
    });
  }

  /** Records how long the other processes outlive the one that was started, and kills those that do not end. */
  async #awaitOrphans(signal: unknown) {
    const at = Date.now();
    const orphans = processesIn(this.directory);
    if (orphans.length === 0) return;
    while (orphans.some(isAlive) && Date.now() < at + STOP_TIMEOUT_MS) await delay(20);
    this.#history.add({ type: 'orphans', client: this.name, at, ms: Date.now() - at, wasKilled: signal === 'SIGKILL' });
    signalAll(orphans, 'SIGKILL');
  }

  /** Signals every process of the service, and returns their ids. */
  signal(signal: NodeJS.Signals) {
    // The supervisor comes last, so that no broker begins a controlled shutdown because it is gone.
    const pids = processesIn(this.directory).sort((a, b) => +(a === this.#child?.pid) - +(b === this.#child?.pid));
    signalAll(pids, signal);
    return pids;
  }

  signalSupervisor(signal: NodeJS.Signals) {
    this.#child?.kill(signal);
  }

  /** The process that was started, which is the supervisor if the service has one. */
  get pid() {
    return this.#child?.pid;
  }

  /** The process of one running broker. */
  pidOf(id: number) {
    return Number.parseInt(readFileSync(join(this.logDirectoryOf(id), '.lock.holder'), 'utf8'));
  }

  /**
   * Ends the service, if it runs. SIGTERM goes to the process that was started, and SIGKILL to all of them. SIGKILL
   * follows a SIGTERM that has had no effect in time.
   */
  async stop(signal: 'SIGTERM' | 'SIGKILL') {
    if (!this.isRunning) return;
    const { mayExit } = this;
    this.mayExit = true;
    const pids = signal === 'SIGKILL' ? this.signal(signal) : [];
    this.signalSupervisor(signal);
    const timer = setTimeout(() => this.signal('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(timer);
    // A process that is exiting has no working directory any more, but may keep the volume busy.
    while (pids.some(isAlive)) await delay(20);
    this.mayExit = mayExit;
  }

  /** Kills only the supervisor, and waits until its brokers have ended. */
  async killSupervisor() {
    this.mayExit = true;
    this.signalSupervisor('SIGKILL');
    await this.#ended;
    this.mayExit = false;
  }

  logDirectoryOf(id: number) {
    return id === this.id ? this.logDirectory : join(this.logDirectory, 'brokers', `${id}`);
  }

  /** Deletes everything on the volume. The service must not run. */
  erase() {
    for (const name of readdirSync(this.volume!.directory))
      rmSync(join(this.volume!.directory, name), { recursive: true });
  }

  /** The file that every process of the service maps (hosts/clock-offset.c). */
  get clockFile() {
    return join(this.directory, 'clock');
  }

  setClockOffset(seconds: number) {
    const bytes = Buffer.from(BigInt64Array.of(BigInt(seconds)).buffer);
    // In place, because the process has mapped the file.
    writeFileSync(this.clockFile, bytes, { flag: 'r+' });
  }

  /** The resources that all processes of the running service use. */
  measure() {
    const processes = processesIn(this.directory).map(resourcesOf);
    const sum = (resource: keyof ReturnType<typeof resourcesOf>) =>
      processes.reduce((total, each) => total + each[resource], 0);
    const disk = this.volume === undefined ? undefined : statfsSync(this.volume.directory);
    return {
      processCount: processes.length,
      memoryBytes: sum('memoryBytes'),
      descriptors: sum('descriptors'),
      diskBytes: disk === undefined ? 0 : (disk.blocks - disk.bfree) * disk.bsize,
    };
  }
}
