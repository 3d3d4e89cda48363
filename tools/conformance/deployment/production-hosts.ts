// Follows the manual as an operator would, on hosts with systemd, sshd and a firewall; see harness/hosts/machines.ts.
import { deepStrictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { parse } from 'yaml';
import { SERVICE_OF } from '../../build/services.ts';
import { buildArchives } from '../harness/archives.ts';
import type { Note } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { startLoad, verifyLoad } from '../harness/clients/load.ts';
import { startDocker } from '../harness/docker.ts';
import { defineMachines, UNIT_EVENTS, type Machines } from '../harness/hosts/machines.ts';
import { codeBlocks, readPage } from '../harness/page-commands.ts';
import { capture, expect, until, withDetails, type RunOptions } from '../harness/process.ts';
import { readProperties } from '../harness/properties.ts';
import { PRODUCTION_PAGE } from '../harness/rehearsal.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

type Operator = ReturnType<typeof createOperator>;

interface Context {
  operator: Operator;
  machines: Machines;
  directory: string;
  note: Note;
}

/** A node in the output of the rolling restart. */
interface RestartedNode {
  nodeId: number;
  host: string;
  roles: [ProcessRole, ...ProcessRole[]];
}

export const title =
  'the production page deploys seven hosts with systemd in few commands, and no record fails in a rolling restart, a reboot or a disk replacement';
export const needs = ['docker', 'systemdImage', 'kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const covers = [
  'docs/operate/production-deployment.md',
  'docs/operate/rolling-upgrade.md',
  'docker/systemd/',
  'tools/release/',
];

const topic = 'events';
const partitions = 6;
const WITHIN_MS = 240_000;
const page = readPage(PRODUCTION_PAGE);
const [clusterFile] = codeBlocks(PRODUCTION_PAGE, 'yaml');
const { hosts: listedHosts }: { hosts: { name: string; roles: ProcessRole[] }[] } = parse(clusterFile!);
/** The commands of the numbered sections, of which the last verifies the cluster. */
const steps = page
  .split(/^## /m)
  .filter((section) => /^\d/.test(section))
  .flatMap((section) => [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, commands]) => commands!));
const sectionOf = (heading: string) => capture(new RegExp(`^## ${heading}\\n([^]*?)^## `, 'm'), page);
/** The commands in the text of a section, in their order. */
const inlineCommands = (heading: string) =>
  Array.from(sectionOf(heading).matchAll(/`((?:milena|ssh|sh) [^`]*)`/g), ([, command]) => command!);
const unitOf = (role: ProcessRole) => `milena-${SERVICE_OF[role]}`;

/** Counts the commands that the operator types once, and those in the loop over the hosts. */
function countCommands() {
  const script = steps.join('');
  const loop = /^for host in .*; do\n([^]*?)^done$/m;
  const count = (text: string) => text.split(/[\n;&|]+/).filter((command) => command.trim() !== '').length;
  // Writing cluster.yaml counts as a command.
  return { fixed: 1 + count(script.replace(loop, '')), perHost: count(capture(loop, script)) };
}

/** The operator's shell, in the directory that has the archives. */
function createOperator(machines: Machines) {
  const exports = capture(/^(export .*)$/m, steps.join(''));
  const run = (script: string, options?: RunOptions) => machines.run('operator', `${exports}\n${script}`, options);
  return {
    run,
    json: async <Output>(command: string): Promise<Output> => JSON.parse((await run(`${command} -o json`)).stdout),
  };
}

async function untilHealthy(operator: Operator) {
  let report = '';
  await until('a healthy cluster', WITHIN_MS, async () => {
    const { code, stdout, stderr } = await operator.run(steps.at(-1)!, { anyExit: true });
    report = stdout + stderr;
    return code === 0;
  }).catch((error) => Promise.reject(withDetails(error, report)));
}

/** Mounts an empty directory as the disk of a role, now and at every boot. */
const mountNewDisk = (role: ProcessRole) => `
  mkdir -p /var/lib/milena/${role}
  echo "$(mktemp -d /srv/disk.XXXXXX) /var/lib/milena/${role} none bind" > /etc/fstab
  systemctl daemon-reload
  mount /var/lib/milena/${role}`;

async function deploy({ operator, machines, note }: Context) {
  const { fixed, perHost } = countCommands();
  expect(fixed <= 5 && perHost <= 3, `the page needs ${fixed} commands, and ${perHost} for each host`);
  note(`${fixed} commands, and ${perHost} for each of ${listedHosts.length} hosts`);
  await operator.run('cat > cluster.yaml', { input: clusterFile });
  for (const { name, roles } of listedHosts) {
    for (const role of roles.filter((each) => each === 'controller' || each === 'broker'))
      await machines.run(name, mountNewDisk(role));
  }
  await operator.run(steps.slice(0, -1).join(''), { timeoutMs: 600_000 });
  await untilHealthy(operator);
  await operator.run(`milena topic create ${topic} --partitions ${partitions}`);
  const counts = (await partitionsOf(operator)).map(({ replicas }) => replicas.length);
  deepStrictEqual(counts, Array(partitions).fill(3), `a new topic has ${counts} replicas`);
}

/** In a container that does not permit the sandbox, systemd would run the services without it. */
async function checkSandboxes({ machines }: Context) {
  const expected = [/^Uid:\t[1-9]/m, /^CapBnd:\t0+$/m, /^NoNewPrivs:\t1$/m, /^Seccomp:\t2$/m, /^\S+ \/ \S+ ro,/m];
  for (const { name, roles } of listedHosts) {
    for (const unit of roles.map(unitOf)) {
      const script = `cat /proc/$(systemctl show --property MainPID --value ${unit})/{status,mounts}`;
      const { stdout } = await machines.run(name, script);
      for (const pattern of expected) expect(pattern.test(stdout), `${unit} on ${name} lacks ${pattern}:\n${stdout}`);
    }
  }
}

const partitionsOf = async (operator: Operator) =>
  (await operator.json<CliOutputs['topic describe']>(`milena topic describe ${topic}`))[0]!.partitions;
const quorumOf = (operator: Operator) =>
  operator.json<CliOutputs['quorum describe']>('milena quorum describe --status');

/** The dry run must put the active controller last. An election between the two commands makes them disagree. */
function checkedPlan(operator: Operator, dryRun: string) {
  return until('a plan that ends the controllers with the active one', 30_000, async () => {
    const plan = await operator.json<RestartedNode[]>(dryRun);
    const last = plan.findLast(({ roles }) => roles.includes('controller'));
    return last!.nodeId === (await quorumOf(operator)).leaderId && plan;
  });
}

/** Kills the active controller, which systemd must start again. */
async function killControllerUnit({ operator, machines }: Context) {
  const [, commands] = sectionOf('Test a failover').split(/^```.*\n/m);
  const before = (await machines.events()).length;
  const { stdout } = await operator.run(`${commands}echo "killed $leader"`);
  expect(stdout.includes('first record'), `the record was not read after the failover:\n${stdout}`);
  await operator.run(inlineCommands('Test a failover').join('\n'));
  await untilHealthy(operator);
  const { host } = await operator.json<{ host: string }>(`milena node describe ${capture(/^killed (\d+)$/m, stdout)}`);
  const unit = `${host} ${unitOf('controller')}`;
  deepStrictEqual((await machines.events()).slice(before), [`failure ${unit}`, `start ${unit}`]);
}

/** Runs the rolling restart until the service of `node` is stopping, and then sends `signal` as a terminal would. */
async function interrupt(
  operator: Operator,
  { command, node, signal }: { command: string; node: RestartedNode; signal: string },
) {
  const stopping = `MESSAGE_ID=${UNIT_EVENTS.stop} UNIT=${unitOf(node.roles[0])}.service`;
  const { stdout, stderr } = await operator.run(`
    set -m
    ${command} >&2 &
    ssh ${node.host} 'until journalctl --quiet ${stopping} | grep -q .; do sleep 0.2; done'
    kill -${signal} -$!
    wait $! || kill -l $?`);
  expect(stdout.trim() === signal, `SIG${signal} did not end the rolling restart:\n${stderr}`);
}

async function rollingRestart({ operator, machines }: Context) {
  const [dryRun, command] = codeBlocks('operate/rolling-upgrade.md', 'sh');
  const before = (await machines.events()).length;
  const plan = await checkedPlan(operator, dryRun!);
  const first = (role: ProcessRole) => plan.find(({ roles }) => roles.includes(role))!;
  await interrupt(operator, { command: command!, node: first('broker'), signal: 'INT' });
  const again = await operator.run(command!, { anyExit: true });
  expect(again.code === 2 && again.stderr.includes('--resume'), `a second run was not rejected: ${again.stderr}`);
  await interrupt(operator, { command: `${command} --resume`, node: first('gateway'), signal: 'KILL' });
  const restarted = await operator.json<RestartedNode[]>(`${command} --resume`);
  const roles = listedHosts.flatMap((host) => host.roles);
  deepStrictEqual(
    restarted.map((node) => node.roles.join()),
    roles,
  );
  // Each service has restarted once, and has started before the next one stopped.
  const units = restarted.map(({ host, roles: [role] }) => `${host} ${unitOf(role)}`);
  expect(new Set(units).size === roles.length, `some services were not restarted: ${units}`);
  deepStrictEqual(
    (await machines.events()).slice(before),
    units.flatMap((unit) => [`stop ${unit}`, `start ${unit}`]),
  );
  const displaced = (await partitionsOf(operator)).filter(({ leader, replicas }) => leader !== replicas[0]);
  expect(displaced.length === 0, `partitions without their preferred leader: ${JSON.stringify(displaced)}`);
}

/** Reboots the hosts of the active controller, of a broker and of the stateless services, one at a time. */
async function reboot({ operator, machines }: Context) {
  const [checkMachine, checkController, command] = inlineCommands('Reboot a host');
  const { leaderId } = await quorumOf(operator);
  const { host } = await operator.json<{ host: string }>(`milena node describe ${leaderId}`);
  const first = (role: ProcessRole) => listedHosts.find(({ roles }) => roles.includes(role))!.name;
  const reboots: [name: string, check?: string | undefined][] = [
    [host, checkController],
    [first('broker'), checkMachine],
    [first('gateway')],
  ];
  for (const [name, check] of reboots) {
    const before = (await machines.events()).length;
    if (check !== undefined) await operator.run(check.replace('HOST', name).replace('ID', `${leaderId}`));
    // ssh exits with 255 if the shutdown closes the connection first.
    await operator.run(`${command!.replace('HOST', name)} || [ $? = 255 ]`);
    await machines.completeReboot(name);
    await untilHealthy(operator);
    const units = listedHosts.filter((each) => each.name === name).flatMap(({ roles }) => roles.map(unitOf));
    deepStrictEqual(
      (await machines.events()).slice(before).sort(),
      units.flatMap((unit) => [`stop ${name} ${unit}`, `start ${name} ${unit}`]).sort(),
    );
  }
}

async function replaceDisk({ operator, machines }: Context, { nodeId, role }: { nodeId: number; role: ProcessRole }) {
  const { host } = await operator.json<{ host: string }>(`milena node describe ${nodeId}`);
  const [install] = inlineCommands('Replace a disk');
  await machines.run(host, `systemctl stop ${unitOf(role)}; umount /var/lib/milena/${role}; ${mountNewDisk(role)}`);
  await operator.run(`ssh root@${host} '${install!.replace('HOST', host)}'`);
}

/** The active controller loses its disk. */
async function replaceControllerDisk(context: Context) {
  const { operator } = context;
  const { leaderId } = await quorumOf(operator);
  const voterOf = async () => (await quorumOf(operator)).voters.find(({ id }) => id === leaderId);
  const lost = await voterOf();
  await replaceDisk(context, { nodeId: leaderId, role: 'controller' });
  const [, replace] = inlineCommands('Replace a disk');
  await operator.run(replace!.replace('ID', `${leaderId}`));
  const voter = await voterOf();
  expect(voter !== undefined && voter.directoryId !== lost!.directoryId, `the voter is ${JSON.stringify(voter)}`);
}

/** The leader of a partition loses its disk. It leads again before the records are read, so that its copy is checked. */
async function replaceBrokerDisk(context: Context) {
  const { operator } = context;
  const nodeId = (await partitionsOf(operator))[0]!.replicas[0]!;
  await replaceDisk(context, { nodeId, role: 'broker' });
  await until(`broker ${nodeId} to rejoin the ISRs`, WITHIN_MS, async () =>
    (await partitionsOf(operator)).every(({ isr }) => isr.includes(nodeId)),
  );
  await operator.run('milena topic elect-leader');
  await until(`broker ${nodeId} to lead`, WITHIN_MS, async () => (await partitionsOf(operator))[0]!.leader === nodeId);
}

const OPERATIONS = {
  failover: killControllerUnit,
  'rolling restart': rollingRestart,
  reboots: reboot,
  "a controller's disk": replaceControllerDisk,
  "a broker's disk": replaceBrokerDisk,
};

async function operateUnderLoad(context: Context) {
  const { operator, machines, directory, note } = context;
  const launcher = machines.clientLauncher;
  const configFile = join(directory, 'admin.kcat.conf');
  const profile = (await operator.run('cat cluster/operator/admin.properties')).stdout;
  const bootstrap = capture(/^bootstrap\.servers *= *(.*)$/m, profile);
  writeFileSync(join(directory, 'ca.crt'), (await operator.run('cat cluster/operator/ca.crt')).stdout);
  const { stdout: config } = await operator.run('cat cluster/operator/admin.kcat.conf');
  writeFileSync(configFile, config.replaceAll('/root/cluster/operator', directory));
  const set = readProperties(configFile);
  expect(/^sasl_ssl$/i.test(set['security.protocol']!), `clients use ${set['security.protocol']}`);
  const load = await startLoad({ bootstrap, topic, partitions, rate: 100, set, directory, launcher });
  const moreRecords = (count: number) =>
    until('more acknowledgements', WITHIN_MS, () => load.rows().length > count + 100);
  await moreRecords(0);
  for (const [name, work] of Object.entries(OPERATIONS)) {
    const startedMs = performance.now();
    await work(context);
    await untilHealthy(operator);
    note(`${name}: ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
    await moreRecords(load.rows().length);
    const denied = await machines.deniedConnections();
    expect(denied.length === 0, `the page does not list these connections: ${JSON.stringify(denied)}`);
  }
  const rows = await load.stop();
  const failed = rows.filter(({ error }) => error !== undefined);
  expect(failed.length === 0, `${failed.length} records failed, the first with ${failed[0]?.error}`);
  note(verifyLoad(rows, await readAll(bootstrap, topic, { configFile, launcher })));
  note(
    `slowest acknowledgement: ${Math.round(rows.reduce((most, { sent, done }) => Math.max(most, done - sent), 0))} ms`,
  );
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-production');
  await buildArchives(join(directory, 'archives'), { level: 1 });
  const inPortTable = (role: ProcessRole) => (role === 'zookeeper' ? 'shim' : role);
  const hosts = listedHosts.map(({ name, roles }) => ({ name, roles: roles.map(inPortTable) }));
  const engine = await startDocker({ lifetimeMs: timeoutMs });
  const machines = defineMachines(engine, hosts, directory);
  const context = { operator: createOperator(machines), machines, directory, note };
  try {
    await machines.boot();
    await machines.upload('operator', join(directory, 'archives'));
    await deploy(context);
    await checkSandboxes(context);
    await operateUnderLoad(context);
    const failures = (await machines.events()).filter((event) => event.startsWith('failure '));
    expect(failures.length === 1, `only the killed controller may fail: ${failures.join(', ')}`);
  } catch (error) {
    throw withDetails(error, await machines.recentLogs());
  } finally {
    await machines.remove();
    await engine.stop();
  }
}
