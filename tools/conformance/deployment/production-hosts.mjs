// Follows the manual as an operator would. No systemd and no SSH server run here; see harness/hosts/machines.mjs.
import { deepStrictEqual } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { SERVICE_OF } from '../../build/services.mjs';
import { buildArchives } from '../harness/archives.mjs';
import { readAll } from '../harness/clients/kcat.mjs';
import { startLoad, verifyLoad } from '../harness/clients/load.mjs';
import { root } from '../harness/cluster.mjs';
import { expectOwnNetwork } from '../harness/firewall.mjs';
import { createMachines } from '../harness/hosts/machines.mjs';
import { createHosts, deniedConnections, onHost } from '../harness/hosts/network.mjs';
import { codeBlocks } from '../harness/page-commands.mjs';
import { capture, expect, run as runCommand, until, withDetails } from '../harness/process.mjs';
import { readProperties } from '../harness/properties.mjs';
import { PRODUCTION_PAGE } from '../harness/rehearsal.mjs';

export const title =
  'the production page deploys seven hosts in few commands, and no record fails in a rolling restart or a disk replacement';
export const needs = ['hosts', 'kcat', 'python'];
export const tier = 'rotation';
export const timeoutMs = 900_000;
export const covers = [
  'docs/operate/production-deployment.md',
  'docs/operate/rolling-upgrade.md',
  'docker/systemd/',
  'apps/milena/src/commands/cluster/',
  'apps/milena/src/commands/quorum/',
  'tools/release/',
];

const topic = 'orders';
const partitions = 6;
const WITHIN_MS = 240_000;
const page = readFileSync(join(root, 'docs', PRODUCTION_PAGE), 'utf8');
const [clusterFile] = codeBlocks(PRODUCTION_PAGE, 'yaml');
/** @type {{ name: string, roles: string[] }[]} */
const listedHosts = parse(clusterFile).hosts;
/** The commands of the numbered sections, of which the last verifies the cluster. */
const steps = page
  .split(/^## /m)
  .filter((section) => /^\d/.test(section))
  .flatMap((section) => [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, commands]) => commands));

/** Counts the commands that the operator types once, and those in the loop over the hosts. */
function countCommands() {
  const script = steps.join('');
  const loop = /^for host in .*; do\n([^]*?)^done$/m;
  const count = (text) => text.split(/[\n;&|]+/).filter((command) => command.trim() !== '').length;
  // Writing cluster.yaml counts as a command.
  return { fixed: 1 + count(script.replace(loop, '')), perHost: count(capture(loop, script)) };
}

/** The operator's shell, in the directory that has the archives. */
function createOperator(cwd, machines) {
  const env = { ...process.env, PATH: `${machines.bin}:${process.env.PATH}`, HOME: cwd, MILENA_PROFILE: undefined };
  const exports = capture(/^(export .*)$/m, steps.join(''));
  const bashArguments = (script) => ['-euo', 'pipefail', '-c', `${exports}\n${script}`];
  const run = (script, options = {}) =>
    runCommand('bash', bashArguments(script), { cwd, env, timeoutMs: WITHIN_MS, ...options });
  return {
    run,
    json: async (command) => JSON.parse((await run(`${command} -o json`)).stdout),
    /** Starts a command in a process group of its own, as a terminal does. */
    start: (script) => spawn('bash', bashArguments(script), { cwd, env, detached: true, stdio: ['ignore', 2, 2] }),
  };
}

async function untilHealthy(operator) {
  let report = '';
  await until('a healthy cluster', WITHIN_MS, async () => {
    const { code, stdout, stderr } = await operator.run(steps.at(-1), { anyExit: true });
    report = stdout + stderr;
    return code === 0;
  }).catch((error) => Promise.reject(withDetails(error, report)));
}

async function deploy({ operator, cwd, note }) {
  const { fixed, perHost } = countCommands();
  expect(fixed <= 5 && perHost <= 3, `the page needs ${fixed} commands, and ${perHost} for each host`);
  note(`${fixed} commands, and ${perHost} for each of ${listedHosts.length} hosts`);
  writeFileSync(join(cwd, 'cluster.yaml'), clusterFile);
  for (const { name, roles } of listedHosts) {
    for (const role of roles.filter((each) => each === 'controller' || each === 'broker'))
      await operator.run(`ssh root@${name} '${mountNewDisk(role)}'`);
  }
  await operator.run(steps.slice(0, -1).join(''));
  await untilHealthy(operator);
  await operator.run(`milena topic create ${topic} --partitions ${partitions}`);
  const counts = (await partitionsOf(operator)).map(({ replicas }) => replicas.length);
  deepStrictEqual(counts, Array(partitions).fill(3), `a new topic has ${counts} replicas`);
}

function mountNewDisk(role) {
  return `mkdir -p /var/lib/milena/${role} && mount --bind "$(mktemp -d /var/lib/disk.XXXXXX)" /var/lib/milena/${role}`;
}

const partitionsOf = async (operator) => (await operator.json(`milena topic describe ${topic}`))[0].partitions;
const quorumOf = (operator) => operator.json('milena quorum describe --status');

/** The dry run must put the active controller last. An election between the two commands makes them disagree. */
async function checkPlan(operator, dryRun) {
  await until('a plan that ends the controllers with the active one', 30_000, async () => {
    const controllers = (await operator.json(dryRun)).filter(({ roles }) => roles.includes('controller'));
    return controllers.at(-1).nodeId === (await quorumOf(operator)).leaderId;
  });
}

/** Runs the rolling restart until a service of `unit` is stopping, and then sends `signal` as a terminal would. */
async function interrupt({ operator, machines }, { command, unit, signal }) {
  const child = operator.start(`exec ${command}`);
  const exited = once(child, 'exit');
  await until(`${unit} to stop`, WITHIN_MS, () => {
    expect(child.exitCode === null, `the rolling restart exited with ${child.exitCode}`);
    return machines.events().some((event) => event.startsWith('stop ') && event.endsWith(` ${unit}`));
  });
  process.kill(-Number(child.pid), signal);
  deepStrictEqual(await exited, [null, signal]);
}

async function rollingRestart(context) {
  const { operator, machines } = context;
  const [dryRun, command] = codeBlocks('operate/rolling-upgrade.md', 'sh');
  const before = machines.events().length;
  await checkPlan(operator, dryRun);
  await interrupt(context, { command, unit: 'milena-broker', signal: 'SIGINT' });
  const again = await operator.run(command, { anyExit: true });
  expect(again.code === 2 && again.stderr.includes('--resume'), `a second run was not rejected: ${again.stderr}`);
  await interrupt(context, { command: `${command} --resume`, unit: 'milena-admin-gateway', signal: 'SIGKILL' });
  const restarted = await operator.json(`${command} --resume`);
  const roles = listedHosts.flatMap((host) => host.roles);
  deepStrictEqual(
    restarted.map((node) => node.roles.join()),
    roles,
  );
  // Each service has restarted once, and has started before the next one stopped.
  const units = restarted.map(({ host, roles: [role] }) => `${host.split('.')[0]} milena-${SERVICE_OF[role]}`);
  expect(new Set(units).size === roles.length, `some services were not restarted: ${units}`);
  deepStrictEqual(
    machines.events().slice(before),
    units.flatMap((unit) => [`stop ${unit}`, `start ${unit}`]),
  );
  const displaced = (await partitionsOf(operator)).filter(({ leader, replicas }) => leader !== replicas[0]);
  expect(displaced.length === 0, `partitions without their preferred leader: ${JSON.stringify(displaced)}`);
}

/** The active controller loses its disk. */
async function replaceDisk({ operator }) {
  const { leaderId } = await quorumOf(operator);
  const { host } = await operator.json(`milena node describe ${leaderId}`);
  const voterOf = async () => (await quorumOf(operator)).voters.find(({ id }) => id === leaderId);
  const lost = await voterOf();
  const section = capture(/^## Replace a disk\n([^]*?)^## /m, page);
  const install = capture(/`(sh HOST\/install\.sh [^`]*)`/, section).replace('HOST', host);
  const replace = capture(/`(milena quorum replace-controller ID)`/, section).replace('ID', leaderId);
  await operator.run(`ssh root@${host} systemctl stop milena-controller-quorum`);
  await operator.run(`ssh root@${host} 'umount /var/lib/milena/controller && ${mountNewDisk('controller')}'`);
  await operator.run(`ssh root@${host} '${install}'`);
  await operator.run(replace);
  const voter = await voterOf();
  expect(voter !== undefined && voter.directoryId !== lost.directoryId, `the voter is ${JSON.stringify(voter)}`);
}

async function operateUnderLoad(context) {
  const { operator, clients, cwd, note } = context;
  const launcher = onHost(clients);
  const configFile = join(cwd, 'cluster', 'operator', 'admin.kcat.conf');
  const bootstrap = readProperties(join(cwd, 'cluster', 'operator', 'admin.properties'))['bootstrap.servers'];
  const set = readProperties(configFile);
  expect(/^sasl_ssl$/i.test(set['security.protocol']), `clients use ${set['security.protocol']}`);
  const load = await startLoad({ bootstrap, topic, partitions, rate: 100, set, directory: cwd, launcher });
  const moreRecords = (count) => until('more acknowledgements', WITHIN_MS, () => load.rows().length > count + 100);
  await moreRecords(0);
  for (const [name, work] of Object.entries({ 'rolling restart': rollingRestart, 'disk replacement': replaceDisk })) {
    const startedMs = performance.now();
    await work(context);
    await untilHealthy(operator);
    note(`${name}: ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
    await moreRecords(load.rows().length);
  }
  const rows = await load.stop();
  const failed = rows.filter(({ error }) => error !== undefined);
  expect(failed.length === 0, `${failed.length} records failed, the first with ${failed[0]?.error}`);
  note(verifyLoad(rows, await readAll(bootstrap, topic, { configFile, launcher })));
  note(
    `slowest acknowledgement: ${Math.round(rows.reduce((most, { sent, done }) => Math.max(most, done - sent), 0))} ms`,
  );
}

export async function run(note) {
  expectOwnNetwork();
  const directory = mkdtempSync(join(tmpdir(), 'milena-production-'));
  const cwd = join(directory, 'operator');
  await buildArchives(cwd);
  const inPortTable = (role) => (role === 'zookeeper' ? 'shim' : role);
  const wanted = listedHosts.map(({ name, roles }) => ({ name, roles: roles.map(inPortTable) }));
  const [clients, ...hosts] = await createHosts([{ name: 'clients', roles: ['clients'] }, ...wanted], directory);
  mkdirSync(join(directory, 'machines'));
  const machines = await createMachines(hosts, join(directory, 'machines'));
  const context = { operator: createOperator(cwd, machines), machines, clients, cwd, note };
  try {
    await deploy(context);
    await operateUnderLoad(context);
  } catch (error) {
    throw withDetails(error, machines.recentLogs());
  }
  for (const host of hosts) {
    const denied = await deniedConnections(host);
    expect(denied.length === 0, `the page does not list these connections to ${host.name}: ${JSON.stringify(denied)}`);
  }
}
