// Checks the units offline, and compares their filters with a trace of the services, because a service may ignore the
// error of a denied system call. deployment/production-hosts runs the units under systemd.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import type { Note } from '../harness/case-context.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { milenaJson, root, startCluster, type Cluster } from '../harness/cluster.ts';
import { freePortStep } from '../harness/free-port-step.ts';
import { capture, expect, run as runCommand, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'the systemd units pass systemd-analyze, and allow the system calls that the services make';
export const needs = ['systemd', 'strace', 'kcat'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['docker/systemd/'];

/** The roles of `milena dev`, by service, in the order in which they stop. */
const ROLES: Record<string, ProcessRole> = {
  'admin-gateway': 'gateway',
  'zookeeper-shim': 'zookeeper',
  'schema-registry': 'registry',
  broker: 'broker',
  'controller-quorum': 'controller',
};
const SERVICES = Object.keys(ROLES);
/** systemd-analyze rates a unit from 0 to 10, where 0 is best. Version 252 rates these units 1.5; others weigh differently. */
const EXPOSURE_MAX = 2;

const source = (name: string) => join(root, 'docker', 'systemd', name);
const unitOf = (service: string) => source(`milena-${service}.service`);

/** The values of all assignments to `key` in a service's unit. */
function settings(service: string, key: string) {
  const assignments = readFileSync(unitOf(service), 'utf8').matchAll(new RegExp(`^${key}=(.*)$`, 'gm'));
  return [...assignments].map(([, value]) => value!);
}

async function checkUnit(service: string, directory: string, note: Note) {
  // verify requires that the program exists, so it gets a copy of the unit with /opt/milena moved.
  const program = join(directory, service, 'bin', `milena-${service}`);
  mkdirSync(dirname(program), { recursive: true });
  writeFileSync(program, '', { mode: 0o755 });
  const copy = join(directory, `milena-${service}.service`);
  writeFileSync(copy, readFileSync(unitOf(service), 'utf8').replaceAll('/opt/milena', directory));
  // A misspelt key or value is only a warning, with exit code 0.
  const { stdout, stderr } = await runCommand('systemd-analyze', ['verify', copy]);
  expect(!`${stdout}${stderr}`.includes('milena'), `systemd-analyze verify: ${stdout}${stderr}`);
  const security = await runCommand('systemd-analyze', ['security', '--offline=true', unitOf(service)]);
  const exposure = Number(capture(/Overall exposure level for \S+ (\d+\.\d)/, security.stdout));
  expect(exposure <= EXPOSURE_MAX, `${service} has an exposure of ${exposure}:\n${security.stdout}`);
  note(`${service}: exposure ${exposure}`);
}

/** Applies the sysusers and tmpfiles files to an empty root. Each unit's identity must own its configuration. */
async function checkIdentities(directory: string) {
  mkdirSync(join(directory, 'etc'));
  writeFileSync(join(directory, 'etc', 'passwd'), 'root:x:0:0::/root:/bin/sh\n');
  writeFileSync(join(directory, 'etc', 'group'), 'root:x:0:\n');
  await runCommand('systemd-sysusers', [`--root=${directory}`, source('milena.sysusers')]);
  await runCommand('systemd-tmpfiles', [`--root=${directory}`, '--create', source('milena.tmpfiles')]);
  const groups = readFileSync(join(directory, 'etc', 'group'), 'utf8');
  for (const service of SERVICES) {
    const [name] = [...settings(service, 'User'), ...settings(service, 'SupplementaryGroups')];
    const configDirectory = dirname(capture(/--config (\S+)/, settings(service, 'ExecStart')[0]!));
    const { gid, mode } = statSync(join(directory, configDirectory));
    expect(
      groups.includes(`\n${name}:x:${gid}:`) && (mode & 0o077) === 0o050,
      `${configDirectory} is not private to ${name}`,
    );
  }
}

/** The system calls that a unit's SystemCallFilter lines allow. */
async function allowedCalls(service: string) {
  const { stdout } = await runCommand('systemd-analyze', ['syscall-filter']);
  const sets = new Map(
    stdout.split('\n\n').map((block) => {
      const [name, ...members] = block.split('\n').map((line) => line.trim());
      return [name, members.filter((line) => !line.startsWith('#'))];
    }),
  );
  const expand = (name: string): string[] => sets.get(name)?.flatMap(expand) ?? [name];
  const allowed = new Set<string>();
  for (const line of settings(service, 'SystemCallFilter')) {
    for (const call of line.replace('~', '').split(' ').flatMap(expand)) {
      if (line.startsWith('~')) allowed.delete(call);
      else allowed.add(call);
    }
  }
  return allowed;
}

/** Restarts one process of each service under strace, uses the cluster, and stops these processes. */
async function traceServices(cluster: Cluster, directory: string) {
  const traced = [];
  for (const service of SERVICES.toReversed()) {
    const role = ROLES[service]!;
    const id = cluster.ids(role)[0]!;
    await cluster.terminate(role, id, 30_000);
    const { argv, cwd } = cluster.process(role, id);
    // With -D the service is the child process, so that it receives the signal.
    const args = ['-D', '-f', '-qq', '-s', '0', '-o', join(directory, `${service}.trace`), ...argv];
    // A supervisor and its brokers make all the system calls of a single broker, and more.
    if (role === 'broker') args.push('--brokers', '2', '--set', `broker.port.step=${await freePortStep(cluster, id)}`);
    const child = spawn('strace', args, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
    child.stderr.resume();
    traced.unshift({ child, closed: once(child, 'close') });
    await cluster.isReady(role, id, 90_000);
  }
  const create = ['topic', 'create', 'traced', '--partitions', '4', '--replication-factor', '2', '--if-not-exists'];
  await until('the topic', 60_000, () => milenaJson(...create, '-b', cluster.bootstrap).catch(() => false));
  await produceLines(cluster.bootstrap, 'traced', 'a\nb\nc\n');
  await readAll(cluster.bootstrap, 'traced');
  // A registration starts the worker thread of the parsers.
  const register = () => registryCalls(cluster)('POST', '/subjects/traced-value/versions', { schema: '"string"' });
  await until('a registration', 60_000, async () => (await register()).status === 200);
  for (const role of Object.values(ROLES))
    await (await fetch(`http://${cluster.monitor(role, cluster.ids(role)[0]!)}/metrics`)).arrayBuffer();
  for (const { child, closed } of traced) {
    child.kill('SIGTERM');
    await closed;
  }
}

async function checkTrace(service: string, directory: string, note: Note) {
  const trace = readFileSync(join(directory, `${service}.trace`), 'utf8');
  const distinct = (pattern: RegExp) => [...new Set(Array.from(trace.matchAll(pattern), ([, name]) => name!))];
  // strace has a name for this call only since version 6.5.
  const calls = distinct(/^\d+ +(\w+)\(/gm).map((call) => (call === 'syscall_0x1c3' ? 'cachestat' : call));
  expect(calls.includes('listen') && calls.includes('exit_group'), `the trace of ${service} is incomplete: ${calls}`);
  const families = distinct(/ socket\((\w+)/g);
  const allowed = await allowedCalls(service);
  const allowedFamilies = settings(service, 'RestrictAddressFamilies').flatMap((line) => line.split(' '));
  const denied = [
    ...calls.filter((call) => !allowed.has(call)),
    ...families.filter((family) => !allowedFamilies.includes(family)),
  ];
  expect(denied.length === 0, `the unit of ${service} denies ${denied.join(', ')}`);
  note(`${service}: ${calls.length} system calls, ${families.join(', ')}`);
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-systemd');
  for (const service of SERVICES) await checkUnit(service, directory, note);
  if (process.getuid?.() === 0) await checkIdentities(directory);
  else note('users and directories are not checked without root');
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, shims: 1, registries: 1 });
  try {
    await traceServices(cluster, directory);
  } finally {
    await cluster.stop();
  }
  for (const service of SERVICES) await checkTrace(service, directory, note);
}
