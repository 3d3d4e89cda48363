import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic, milena, runMilena, type Cluster } from '../harness/cluster.ts';
import { freePortStep } from '../harness/free-port-step.ts';
import { metricsLinter } from '../harness/prerequisites.ts';
import { capture, expect, run as execute, until } from '../harness/process.ts';
import { readProperties, writeProperties, type Properties } from '../harness/properties.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

interface LogLine {
  msg: string;
  node_id?: number;
  pid?: number;
}

export const title =
  'one command runs three brokers, restarts and outlives none of them, and runs fewer only after a decommission';
export const needs = ['kcat', 'metricsLinter'];
export const clusterKinds = ['secured', 'quorum'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const withinMs = 90_000;
const topic = 'orders';
const records = 3_000;
const brokerIds = [3, 1003, 2003];

/** A process that has exited counts as gone, even if nothing has reaped it yet. */
function isRunning(pid: number) {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

/** Broker 3 of a cluster, whose command is restarted with different numbers of brokers. */
class Machine {
  /** What the latest command has written to stderr. */
  output = '';
  readonly cluster: Cluster;
  readonly config: string;
  readonly brokersDir: string;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.config = cluster.configFile('broker', 3);
    this.brokersDir = join(readProperties(this.config)['log.dirs']!, 'brokers');
  }

  start(count: number) {
    this.output = '';
    const child = this.cluster.restart('broker', 3, ['--brokers', `${count}`]);
    child.stderr.on('data', (chunk) => (this.output += chunk));
  }

  async stop(signalledIds: readonly number[] = []) {
    const startedMs = performance.now();
    for (const id of signalledIds) process.kill(this.pidOf(id), 'SIGINT');
    const code = await this.cluster.terminate('broker', 3, withinMs);
    expect(code === 0 || code === undefined, `the command exited with ${code}`);
    return Math.round(performance.now() - startedMs);
  }

  /** Runs the configuration with `milena server`, and expects the given exit code and error. */
  async expectFailure(count: number, code: number, error: RegExp) {
    const args = [milena, 'server', '--config', this.config, '--set', `broker.count=${count}`];
    const result = await execute(process.execPath, args, { anyExit: true, timeoutMs: withinMs });
    expect(result.code === code && error.test(result.stderr), `with ${count}: exit ${result.code}: ${result.stderr}`);
  }

  /** Throws unless every complete line is JSON. */
  logLines = () =>
    this.output
      .split('\n')
      .slice(0, -1)
      .map((line): LogLine => JSON.parse(line));

  pidOf = (id: number) =>
    this.logLines().findLast((line) => line.msg === 'started a broker process' && line.node_id === id)!.pid!;

  async get(path: string) {
    const response = await fetchFrom(this.cluster.monitor('broker', 3), path).catch(() => undefined);
    return { status: response?.status ?? 0, text: (await response?.text()) ?? '' };
  }

  /** Polls a page until its text matches, and returns the text. */
  async shows(path: string, pattern: RegExp) {
    let text = '';
    await until(`${path} to match ${pattern}`, withinMs, async () =>
      pattern.test((text = (await this.get(path)).text)),
    ).catch((error: Error) => expect(false, `${error.message}; it has: ${text.slice(0, 2_000)}`));
    return text;
  }

  isInSync = () => this.shows('/readyz?isr=true', /^ready/);

  admin(...args: string[]) {
    const gateway = this.cluster.listener('gateway', this.cluster.ids('gateway')[0]!, 'GRPC');
    return runMilena([...args, '--admin-server', gateway], { timeoutMs: 2 * withinMs });
  }
}

async function replicasOf(cluster: Cluster) {
  const partitions = await partitionsOf(cluster.bootstrap, topic);
  return partitions.map(({ replicas }) => replicas.map(({ id }) => id));
}

async function raise(machine: Machine, note: Note) {
  const { cluster, config } = machine;
  const settings: Properties = { 'broker.port.step': await freePortStep(cluster, 3), 'broker.restart.backoff.ms': 200 };
  writeProperties(config, { ...readProperties(config), ...settings });
  await machine.stop();
  machine.start(3);
  await machine.isInSync();
  await cluster.seesBrokers(5, withinMs);
  await machine.expectFailure(3, 1, /is in use by a supervisor of brokers, process \d+/);
  await machine.admin('cluster', 'balance', '--execute');
  const replicas = await replicasOf(cluster);
  expect(
    brokerIds.every((id) => replicas.flat().includes(id)) &&
      replicas.every((ids) => ids.filter((id) => brokerIds.includes(id)).length === 1),
    `each broker of the machine should have replicas, and each partition one there: ${JSON.stringify(replicas)}`,
  );
  const check: { nodeIds: number[] } = JSON.parse(await machine.shows('/restart-check', /"safe":true/));
  expect(`${check.nodeIds}` === `${brokerIds}`, `the restart check covers ${check.nodeIds}`);
  const text = await machine.shows('/metrics', /(^milena_supervised_broker_up\S+ 1\n){3}/m);
  await execute(metricsLinter(), [], { input: text });
  for (const id of brokerIds) {
    expect(text.includes(`milena_build_info{node_id="${id}",`), `no metrics of broker ${id}`);
    const hasLogged = machine.logLines().some((line) => line.msg === 'broker started' && line.node_id === id);
    expect(hasLogged, `no log of broker ${id}`);
  }
  note(
    `the supervisor has ${Math.round(Number(capture(/^process_resident_memory_bytes (\d+)/m, text)) / 2 ** 20)} MiB resident`,
  );
}

async function failChildren(machine: Machine) {
  process.kill(machine.pidOf(1003), 'SIGKILL');
  await machine.shows('/metrics', /^milena_supervised_broker_restarts_total\{node_id="1003"\} 1$/m);
  await machine.isInSync();
  process.kill(machine.pidOf(2003), 'SIGSTOP');
  await machine.shows('/readyz', /^broker 2003: the broker does not respond\n$/);
  const text = await machine.shows('/metrics', /^milena_build_info\{node_id="1003",/m);
  expect(text.includes('milena_supervised_broker_up{node_id="2003"} 0'), 'the stopped broker counts as up');
}

/** Broker 2003 is still stopped, so it cannot notice anything by itself. */
async function killSupervisor(machine: Machine, note: Note) {
  const pids = brokerIds.map(machine.pidOf);
  const startedMs = performance.now();
  machine.cluster.signal('broker', 3, 'SIGKILL');
  try {
    await until('the brokers to die with their supervisor', 5_000, () => !pids.some(isRunning));
  } finally {
    for (const pid of pids.filter(isRunning)) process.kill(pid, 'SIGKILL');
  }
  note(`the brokers died ${Math.round(performance.now() - startedMs)} ms after kill -9 of the supervisor`);
}

/** A registered broker without its directory stays down while the others serve. */
async function loseDirectory(machine: Machine) {
  const directory = join(machine.brokersDir, '2003');
  renameSync(directory, `${directory}.away`);
  machine.start(3);
  await machine.shows('/readyz', /^broker 2003: [^;]* is not formatted; restore it, [^;]*\n$/);
  expect(!existsSync(directory), 'the missing directory was formatted');
  renameSync(`${directory}.away`, directory);
  machine.cluster.signal('broker', 3, 'SIGHUP');
  await machine.isInSync();
}

async function lower(machine: Machine, note: Note) {
  await machine.admin('broker', 'decommission', '1003', '2003', '--wait');
  for (const id of [1003, 2003]) {
    const isRejected = (line: LogLine) => line.node_id === id && JSON.stringify(line).includes('was decommissioned');
    await until(`broker ${id} to notice its decommission`, withinMs, () => machine.logLines().some(isRejected));
  }
  await machine.shows('/readyz', /^ready/);
  // As with Ctrl-C, each broker gets a signal of its own as well as the supervisor's.
  note(`three brokers stopped in ${await machine.stop(brokerIds)} ms`);
  machine.start(1);
  await machine.isInSync();
  const names = readdirSync(machine.brokersDir).join();
  expect(/^1003\.retired\.\d+,2003\.retired\.\d+$/.test(names), `the directories were not retained: ${names}`);
  await machine.stop();
  machine.start(2);
  await machine.isInSync();
  await machine.cluster.seesBrokers(4, withinMs);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, gateways: 1, readyWithinMs: withinMs });
  try {
    const machine = new Machine(cluster);
    await createTopic(cluster.bootstrap, topic, { partitions: 6, replicas: 3 });
    const lines = Array.from({ length: records }, (_, index) => `key-${index}:${index}\n`).join('');
    await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end(lines), { isKeyed: true });
    await raise(machine, note);
    await failChildren(machine);
    await killSupervisor(machine, note);
    await machine.expectFailure(2, 2, /`milena broker decommission 2003 --wait`/);
    await machine.expectFailure(1, 2, /`milena broker decommission 1003 2003 --wait`/);
    await loseDirectory(machine);
    await lower(machine, note);
    const count = (await readAll(cluster.bootstrap, topic)).length;
    expect(count === records, `${count} of ${records} records remain`);
  } finally {
    await cluster.stop();
  }
}
