// A cluster of real processes, started with `milena dev --json`, with helpers to kill and restart them.
import { spawn, type ChildProcess, type ChildProcessByStdio } from 'node:child_process';
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { createInterface } from 'node:readline';
import type { ProcessRole } from '@milena/model';
import type { ReadyProcess, ReadyLine } from '../../../apps/milena/src/dev/ready-line.ts';
import type { CliOutput } from './clients/cli-outputs.ts';
import { metadataOf } from './clients/kcat.ts';
import { expect, run, until, type RunOptions } from './process.ts';
import { fetchFrom } from './secured/client-security.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** A process of a cluster. `pid` is missing unless `milena dev` started it. A case may change `argv` before a restart. */
export interface ClusterProcess extends Omit<ReadyProcess, 'pid' | 'argv'> {
  readonly pid?: number;
  argv: readonly string[];
}

/** The addresses and processes of a cluster, as in the ready line. A case may add the processes that it starts. */
export interface ClusterLayout extends Omit<ReadyLine, 'ready' | 'processes'> {
  readonly processes: ClusterProcess[];
}

export interface ClusterParts {
  dev?: ChildProcess;
  /** An address that is left out is empty. */
  ready: Pick<ClusterLayout, 'bootstrap' | 'processes'> & Partial<ClusterLayout>;
  data: string;
  readyAfterMs?: number;
  errors: Buffer[];
  environment?: NodeJS.ProcessEnv;
  log?: ((chunk: Buffer) => void) | undefined;
}

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');
/** The command line's bundle. `CLUSTER_BUNDLE` selects that of another build, to compare two versions. */
export const milena = process.env.CLUSTER_BUNDLE ?? join(root, 'dist', 'apps', 'milena', 'main.js');

/** Overrides the development defaults of `milena dev` with the production defaults. */
const asServices = ['group.initial.rebalance.delay.ms=3000', 'group.disconnected.member.timeout.ms=-1'];

/** Runs the `milena` command line to its end. */
export const runMilena = (args: readonly string[], options?: RunOptions) =>
  run(process.execPath, [milena, ...args], options);

/** Runs the `milena` command line and gives its standard output parsed as JSON. */
export async function milenaJson<const Args extends readonly string[]>(...args: Args): Promise<CliOutput<Args>> {
  // The controllers of a secured cluster accept only certificates with a role, not the clients' password.
  const operatorConfig = args.includes('--bootstrap-controller') && process.env.CONFORMANCE_OPERATOR_CONFIG;
  const env = operatorConfig ? { MILENA_COMMAND_CONFIG: operatorConfig } : {};
  const { stdout } = await runMilena([...args, '-o', 'json'], { timeoutMs: 30_000, env });
  return JSON.parse(stdout);
}

/** Creates a topic with `milena topic create`. The broker's defaults apply to what is left out. */
export function createTopic(
  bootstrap: string,
  topic: string,
  { partitions, replicas, configs = [] }: { partitions?: number; replicas?: number; configs?: readonly string[] } = {},
) {
  const options = configs.flatMap((config) => ['--config', config]);
  if (partitions !== undefined) options.push('--partitions', `${partitions}`);
  if (replicas !== undefined) options.push('--replication-factor', `${replicas}`);
  return milenaJson('topic', 'create', topic, ...options, '--bootstrap-server', bootstrap);
}

export interface ClusterOptions {
  controllers?: number;
  brokers?: number;
  gateways?: number;
  shims?: number;
  /** Schema registries (role `registry`, ids from 401); see schema-registry.ts. Null for a build that has none. */
  registries?: number | null;
  /** Whether to create the example topics and traffic of `milena dev --demo`. */
  demo?: boolean;
  /** Whether to pass `--secure`. Cases use the cluster kind `secured` instead. */
  secure?: boolean;
  /** The data directory, which `stop` deletes. Default: a new temporary one. */
  data?: string;
  /** Configuration overrides, as `key=value`. */
  set?: readonly string[];
  env?: NodeJS.ProcessEnv;
  log?: ((chunk: Buffer) => void) | undefined;
  readyWithinMs?: number;
}

/**
 * Starts the given number of processes of each kind on free ports, and resolves on the ready line. `env` is added to
 * the environment of every process; `log` receives their stderr.
 */
export async function startCluster({
  controllers = 3,
  brokers = 3,
  gateways = 0,
  shims = 0,
  registries = 0,
  demo = false,
  secure = false,
  data = temporaryDirectory('milena-conformance'),
  set = [],
  env = {},
  log,
  readyWithinMs = 60_000,
}: ClusterOptions = {}) {
  const counts = Object.entries({ controllers, brokers, gateways, shims, registries });
  const args = [milena, 'dev', '--json', '--any-port', '--data', data, ...(demo ? ['--demo'] : [])];
  if (secure) args.push('--secure');
  args.push(...counts.flatMap(([kind, count]) => (count === null ? [] : [`--${kind}`, `${count}`])));
  for (const setting of [...asServices, ...set]) args.push('--set', setting);
  const started = performance.now();
  const environment = { ...process.env, ...env };
  const dev = spawn(process.execPath, args, { cwd: root, env: environment, stdio: ['ignore', 'pipe', 'pipe'] });
  const errors: Buffer[] = [];
  dev.stderr.on('data', (chunk: Buffer) => {
    keep(errors, chunk);
    log?.(chunk);
  });
  const line = await firstLine(dev, readyWithinMs).catch((error: Error) => {
    dev.kill('SIGKILL');
    throw new Error(`${error.message}\n${Buffer.concat(errors).toString().slice(-4000)}`);
  });
  return new Cluster({
    dev,
    ready: JSON.parse(line),
    data,
    readyAfterMs: performance.now() - started,
    errors,
    environment,
    log,
  });
}

/** How many repeats of one log message a report shows, so that they do not push out rare messages. */
const REPEATS_SHOWN = 6;

function keep(errors: Buffer[], chunk: Buffer) {
  errors.push(chunk);
  if (errors.length > 2000) errors.shift();
}

function firstLine(child: ChildProcessByStdio<null, Readable, Readable>, timeoutMs: number) {
  return new Promise<string>((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`no ready line within ${timeoutMs} ms`)), timeoutMs);
    createInterface({ input: child.stdout }).once('line', (line) => (clearTimeout(timer), resolve(line)));
    child.once(
      'exit',
      (code) => (clearTimeout(timer), reject(new Error(`dev ended with code ${code} before it was ready`))),
    );
  });
}

/** Identifies a process. The roles of a combined node share one, and so do all nodes of the smallest dev cluster. */
const commandOf = ({ argv, cwd }: Pick<ReadyProcess, 'argv' | 'cwd'>) => JSON.stringify([cwd, argv]);

/** The clusters that this process created last, so that the runner can show their logs when a case fails. */
const latestClusters: Cluster[] = [];
const LATEST_CLUSTERS_MAX = 2;

/** The recent log of each of the latest clusters. A cluster's shutdown is left out, because it would fill the log. */
export const logsOfLatestClusters = () => latestClusters.map((each) => each.logBeforeStop ?? each.recentLog());

/**
 * Handles to the processes of a cluster. `ready` is the parsed ready line. A caller that starts the processes without
 * `milena dev` passes the same shape and omits `dev`.
 */
export class Cluster {
  readonly dev: ChildProcess | undefined;
  readonly ready: ClusterLayout;
  readonly data: string;
  readyAfterMs: number | undefined;
  readonly errors: Buffer[];
  readonly environment: NodeJS.ProcessEnv;
  readonly log: ((chunk: Buffer) => void) | undefined;
  readonly bootstrap: string;
  readonly #restarted = new Map<number, ChildProcess>();
  logBeforeStop: string | undefined;

  constructor({ dev, ready, data, readyAfterMs, errors, environment = process.env, log }: ClusterParts) {
    this.dev = dev;
    this.ready = { admin: '', http: '', zookeeper: '', registry: '', ...ready };
    this.data = data;
    this.readyAfterMs = readyAfterMs;
    this.errors = errors;
    this.environment = environment;
    this.log = log;
    this.bootstrap = ready.bootstrap;
    // In a migration, the brokers and the quorum are two clusters with one log.
    if (!latestClusters.some((each) => each.errors === errors)) latestClusters.push(this);
    if (latestClusters.length > LATEST_CLUSTERS_MAX) latestClusters.shift();
  }

  /** Whether the cluster runs in KRaft mode. ZooKeeper mode has no feature levels and does not list offline brokers. */
  get hasQuorum() {
    return true;
  }

  process(role: ProcessRole, id: number) {
    const found = this.ready.processes.find((each) => each.role === role && each.id === id);
    if (found === undefined) throw new Error(`no ${role} ${id}`);
    return found;
  }

  ids(role: ProcessRole) {
    return this.ready.processes.filter((each) => each.role === role).map((each) => each.id);
  }

  /** Address of a process's listener, `host:port`. Throws if the process has no such listener. */
  listener(role: ProcessRole, id: number, name: string) {
    const address = this.process(role, id).listeners[name];
    expect(address !== undefined, `${role} ${id} has no listener ${name}`);
    return address;
  }

  /** Path of a process's properties file, as its argv names it. */
  configFile(role: ProcessRole, id: number) {
    const { argv } = this.process(role, id);
    expect(argv.includes('--config'), `${role} ${id} has no process of its own`);
    return argv[argv.indexOf('--config') + 1]!;
  }

  pid(role: ProcessRole, id: number) {
    return this.#restarted.get(id)?.pid ?? this.process(role, id).pid!;
  }

  signal(role: ProcessRole, id: number, signal: NodeJS.Signals) {
    process.kill(this.pid(role, id), signal);
  }

  isAlive(role: ProcessRole, id: number) {
    try {
      process.kill(this.pid(role, id), 0);
      return true;
    } catch {
      return false;
    }
  }

  /** Waits for the process to end; its exit code when this object started it. */
  async exited(role: ProcessRole, id: number, timeoutMs: number) {
    const child = this.#restarted.get(id);
    await until(`${role} ${id} to exit`, timeoutMs, () =>
      child ? child.exitCode !== null || child.signalCode !== null : !this.isAlive(role, id),
    );
    return child?.exitCode;
  }

  async kill9(role: ProcessRole, id: number) {
    this.signal(role, id, 'SIGKILL');
    await this.exited(role, id, 5_000);
  }

  /** Sends SIGTERM and waits for the process to end, as `exited` does. */
  terminate(role: ProcessRole, id: number, timeoutMs: number) {
    this.signal(role, id, 'SIGTERM');
    return this.exited(role, id, timeoutMs);
  }

  /** Kills the process and starts it again at once, without waiting until it is ready. */
  async killAndRestart(role: ProcessRole, id: number, extra: readonly string[] = []) {
    await this.kill9(role, id);
    this.restart(role, id, extra);
  }

  /** Starts the process again with the argv the ready line gave. A `launcher` must replace itself with that command. */
  restart(role: ProcessRole, id: number, extra: readonly string[] = [], launcher: readonly string[] = []) {
    const { argv, cwd } = this.process(role, id);
    const [program, ...args] = [...launcher, ...argv, ...extra];
    const child = spawn(program!, args, {
      cwd,
      stdio: ['ignore', 'ignore', 'pipe'],
      env: this.environment,
    });
    child.stderr.on('data', (chunk: Buffer) => {
      keep(this.errors, chunk);
      this.log?.(chunk);
    });
    for (const each of this.ready.processes)
      if (commandOf(each) === commandOf({ argv, cwd })) this.#restarted.set(each.id, child);
    return child;
  }

  /** Stops every process with `signal`, stateless services first and controllers last, then restarts them. */
  async restartAll(signal: NodeJS.Signals) {
    const { processes } = this.ready;
    for (const roles of [['gateway', 'zookeeper', 'registry'], ['broker'], ['controller']]) {
      const ofRoles = processes.filter(({ role }) => roles.includes(role));
      for (const { role, id } of ofRoles) if (this.isAlive(role, id)) this.signal(role, id, signal);
      for (const { role, id } of ofRoles) await this.exited(role, id, 20_000);
    }
    for (const { role, id } of new Map(processes.map((each) => [commandOf(each), each])).values())
      this.restart(role, id);
    await this.seesBrokers(this.ids('broker').length, 60_000);
  }

  /** Waits until Metadata responses list `count` brokers. */
  seesBrokers(count: number, timeoutMs: number) {
    return until(`${count} brokers in metadata`, timeoutMs, async () => {
      const metadata = await metadataOf(this.bootstrap).catch(() => undefined);
      return metadata?.brokers.length === count && metadata.controllerid !== -1;
    });
  }

  /** Address of a process's `/metrics`, `/healthz` and `/readyz`. */
  monitor(role: ProcessRole, id: number) {
    return this.listener(role, id, 'monitor');
  }

  /** Whether a process's /readyz succeeds now, within two seconds. */
  async reportsReady(role: ProcessRole, id: number) {
    const signal = AbortSignal.timeout(2_000);
    return (await fetchFrom(this.monitor(role, id), '/readyz', { signal }).catch(() => undefined))?.status === 200;
  }

  /** Waits until a process's /readyz succeeds. */
  isReady(role: ProcessRole, id: number, timeoutMs: number) {
    return until(`${role} ${id} to be ready`, timeoutMs, () => this.reportsReady(role, id));
  }

  /** ID of the active controller. Polls the live controllers until there is one. */
  async activeController(timeoutMs = 15_000): Promise<number> {
    return until('an active controller', timeoutMs, async () => {
      for (const id of this.ids('controller').filter((each) => this.isAlive('controller', each))) {
        try {
          const quorum = await milenaJson(
            'quorum',
            'describe',
            '--bootstrap-controller',
            this.listener('controller', id, 'CONTROLLER'),
          );
          if (quorum.leaderId >= 0 && this.isAlive('controller', quorum.leaderId)) return quorum.leaderId;
        } catch {
          // that controller may be starting; the next one may know
        }
      }
      return undefined;
    });
  }

  /** Waits until `brokerId` is in the ISR of every partition of `topic` that it replicates. */
  async inEveryIsr(topic: string, brokerId: number, timeoutMs: number) {
    const started = performance.now();
    // A killed broker is listed in its ISRs until it is fenced, which its next process waits for.
    if ('monitor' in this.process('broker', brokerId).listeners) await this.isReady('broker', brokerId, timeoutMs);
    await until(`broker ${brokerId} in every ISR of ${topic}`, timeoutMs, async () => {
      expect(this.isAlive('broker', brokerId), `broker ${brokerId} has ended: it cannot come into the ISR of ${topic}`);
      const metadata = await metadataOf(this.bootstrap, topic).catch(() => undefined);
      const partitions = metadata?.topics.find((each) => each.topic === topic)?.partitions ?? [];
      const mine = partitions.filter(({ replicas }) => replicas.some((replica) => replica.id === brokerId));
      return mine.length > 0 && mine.every(({ isrs }) => isrs.some((replica) => replica.id === brokerId));
    });
    return performance.now() - started;
  }

  /** Kills and restarts the active controller, and returns its ID. */
  async killController() {
    const id = await this.activeController();
    await this.killAndRestart('controller', id);
    return id;
  }

  /** The last lines the processes wrote, for a failure's report. */
  recentLog() {
    const lines = Buffer.concat(this.errors).toString().split('\n');
    const byMessage = Map.groupBy(lines.keys(), (at) => /"msg":.*/.exec(lines[at]!)?.[0] ?? at);
    const shown = new Set([...byMessage.values()].flatMap((places) => places.slice(-REPEATS_SHOWN)));
    return lines
      .filter((_, at) => shown.has(at))
      .join('\n')
      .slice(-6000);
  }

  async stop() {
    this.logBeforeStop ??= this.recentLog();
    const ours = [...this.#restarted.values(), ...(this.dev === undefined ? [] : [this.dev])];
    const running = () => ours.filter((child) => child.exitCode === null && child.signalCode === null);
    for (const child of running()) child.kill('SIGTERM');
    await until('every process to stop', 20_000, () => running().length === 0).catch(() => {});
    for (const child of running()) child.kill('SIGKILL');
    // what a killed `dev` left behind
    for (const { role, id } of this.ready.processes) if (this.isAlive(role, id)) this.signal(role, id, 'SIGKILL');
    rmSync(this.data, { recursive: true, force: true });
  }
}
