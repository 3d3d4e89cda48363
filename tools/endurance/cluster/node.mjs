// One service on its own host, with its own clock and, for a broker or a controller, its own volume.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { SERVICE_OF } from '../../build/services.mjs';
import { capture } from '../../conformance/harness/process.mjs';
import { onHost } from '../../conformance/harness/hosts/network.mjs';
import { clockOffsetLibrary } from '../prerequisites.mjs';

/** Longer than Apache Kafka's controlled shutdown takes on a healthy cluster, and than Milena's ever does. */
const STOP_TIMEOUT_MS = 45_000;

export class Node {
  /** @type {import('node:child_process').ChildProcess | undefined} */
  #child;
  #system;
  #history;
  #log;
  /** Whether an exit is expected, as on a failed disk. Any other exit is a violation. */
  mayExit = false;
  /** Whether the running process has logged that it is ready. Apache Kafka has no other sign of that. */
  hasLoggedReady = false;

  constructor({ host, id, volume, directory, system, history, logs }) {
    this.host = host;
    this.name = host.name;
    this.role = host.roles[0];
    this.processRole = this.role === 'shim' ? 'zookeeper' : this.role;
    this.id = id;
    this.volume = volume;
    this.directory = join(directory, host.name);
    this.service = SERVICE_OF[this.processRole];
    /** What `milena cluster init` writes for this host. */
    this.hostDirectory = join(directory, 'cluster', 'hosts', host.name);
    this.logDirectory = volume === undefined ? '' : join(volume.directory, 'data');
    this.#system = system;
    this.#history = history;
    this.#log = logs.open(host.name);
    mkdirSync(this.directory);
    writeFileSync(join(this.directory, 'clock'), Buffer.alloc(8));
  }

  get isRunning() {
    return this.#child !== undefined;
  }

  /** Starts the service unless it runs. */
  start() {
    if (this.isRunning) return;
    const { argv, env } = this.#system.commandOf(this);
    const [program, ...args] = onHost(this.host, ...argv);
    const clock = { LD_PRELOAD: clockOffsetLibrary, CLOCK_OFFSET_FILE: join(this.directory, 'clock') };
    const child = spawn(program, args, { cwd: this.directory, env: { PATH: process.env.PATH, ...clock, ...env } });
    let lastLine = '';
    this.#child = child;
    this.hasLoggedReady = false;
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        lastLine = line;
        this.#log(line);
        const { warning, isReady = false } = this.#system.readLogLine(line);
        if (warning !== undefined) this.#history.report('warning', this.name, warning);
        this.hasLoggedReady ||= isReady;
      });
    child.on('close', (code, signal) => {
      this.#child = undefined;
      this.#log(`== exited with ${code ?? signal}`);
      if (!this.mayExit) this.#history.report('violation', this.name, `exited with ${code ?? signal}: ${lastLine}`);
    });
  }

  /** @param {NodeJS.Signals} signal */
  signal(signal) {
    this.#child?.kill(signal);
  }

  /**
   * Ends the service, if it runs. SIGKILL follows a SIGTERM that has had no effect in time.
   * @param {'SIGTERM' | 'SIGKILL'} signal
   */
  async stop(signal) {
    const child = this.#child;
    if (child === undefined) return;
    const { mayExit } = this;
    this.mayExit = true;
    child.kill(signal);
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await once(child, 'close');
    clearTimeout(timer);
    this.mayExit = mayExit;
  }

  /** Deletes everything on the volume. The service must not run. */
  erase() {
    for (const name of readdirSync(this.volume.directory))
      rmSync(join(this.volume.directory, name), { recursive: true });
  }

  setClockOffset(seconds) {
    const bytes = Buffer.from(BigInt64Array.of(BigInt(seconds)).buffer);
    // In place, because the process has mapped the file.
    writeFileSync(join(this.directory, 'clock'), bytes, { flag: 'r+' });
  }

  /** The resources that the running service uses. */
  measure() {
    const proc = `/proc/${this.#child?.pid}`;
    const disk = this.volume === undefined ? undefined : statfsSync(this.volume.directory);
    return {
      memoryBytes: 1024 * Number(capture(/RssAnon:\s+(\d+)/, readFileSync(join(proc, 'status'), 'utf8'))),
      descriptors: readdirSync(join(proc, 'fd')).length,
      diskBytes: disk === undefined ? 0 : (disk.blocks - disk.bfree) * disk.bsize,
    };
  }
}
