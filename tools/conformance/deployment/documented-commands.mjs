import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { root } from '../harness/cluster.mjs';
import { codeBlocks } from '../harness/page-commands.mjs';
import { capture, expect, run as runCommand, until } from '../harness/process.mjs';
import { PRODUCTION_PAGE, productionCommands, rehearse } from '../harness/rehearsal.mjs';

export const title = 'the commands of the quickstart and of the production deployment page run as written';
export const needs = ['kcat'];
export const tier = 'core';
export const timeoutMs = 300_000;
export const covers = [
  'docs/get-started/quickstart.md',
  'docs/operate/production-deployment.md',
  'docker/systemd/install.sh',
  'tools/start/',
  'apps/milena/',
  'libs/process/service-process/src/security/',
];

/** Shorter than the timeout of the case, so that a script that hangs is reported with its output. */
const SCRIPT_TIMEOUT_MS = 200_000;
const QUICKSTART_TIMEOUT_MS = 45_000;
const END_OF_STEP = '--- end of step ---';

const PATH = `${dirname(process.execPath)}${delimiter}${process.env.PATH}`;

/** Returns the `sh` blocks of a page. `expected` is the `text` block that directly follows one, if any. */
function readSteps(page) {
  const blocks = readFileSync(join(root, page), 'utf8').matchAll(/^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```$)?/gms);
  return [...blocks].map(([, commands, expected]) => ({ commands, expected }));
}

/**
 * Runs the quickstart's start command, and calls `use` with the addresses of the cluster. The cluster gets free ports and a
 * temporary data directory, because other cases or a developer's own cluster may be using the default ones.
 */
async function withDevCluster(command, env, use) {
  const data = mkdtempSync(join(tmpdir(), 'milena-quickstart-'));
  const child = spawn('bash', ['-c', `${command.trim()} -- --any-port --json --data "$1"`, 'bash', data], {
    cwd: root,
    env: { ...process.env, ...env },
    detached: true,
  });
  const closed = once(child, 'close');
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (chunk) => (stdout += chunk));
  child.stderr.on('data', (chunk) => (stderr += chunk));
  try {
    const readyLine = await until('the development cluster to be ready', QUICKSTART_TIMEOUT_MS, () => {
      expect(isRunning(), `${command.trim()} exited:\n${stderr.slice(-2000)}`);
      return /^\{.*\}\n/m.exec(stdout)?.[0];
    });
    return await use(JSON.parse(readyLine));
  } finally {
    // Like Ctrl-C in a terminal, signal the whole process group.
    if (child.pid !== undefined && isRunning()) process.kill(-child.pid, 'SIGINT');
    await closed;
  }
}

/** Points commands at the cluster of this case instead of the default ports. Nothing else in them changes. */
function redirect(commands, { bootstrap, http }) {
  return commands.replaceAll('127.0.0.1:9092', bootstrap).replaceAll('127.0.0.1:8080', http);
}

async function checkQuickstart() {
  const [start, ...steps] = readSteps('docs/get-started/quickstart.md');
  const env = { PATH, MILENA_COMMAND_CONFIG: undefined, npm_config_update_notifier: 'false', no_proxy: '127.0.0.1' };
  const { stdout } = await withDevCluster(start.commands, env, (addresses) => {
    const script = steps.map(({ commands }) => `${redirect(commands, addresses)}printf %s '${END_OF_STEP}'\n`).join('');
    return runCommand('bash', ['-euo', 'pipefail', '-c', script], { cwd: root, env, timeoutMs: QUICKSTART_TIMEOUT_MS });
  });
  const outputs = stdout.split(END_OF_STEP);
  expect(
    steps.some(({ expected }) => expected !== undefined),
    'the quickstart shows no output to compare',
  );
  for (const [index, { commands, expected }] of steps.entries()) {
    const output = outputs[index];
    expect(expected === undefined || output === expected, `${commands}printed:\n${output}\ninstead of:\n${expected}`);
  }
  expect(stdout.includes('"topics/quickstart-events"'), `the gateway did not list the topic:\n${stdout}`);
}

/** Gives each host of the production page a loopback address: `broker-2.example.com` becomes 127.0.22.2. */
function onLoopback(text) {
  const networks = { controller: '127.0.21.', broker: '127.0.22.', gateway: '127.0.23.' };
  return text.replaceAll(/(controller|broker|gateway)-(\d|\$\(\(.*?\)\))\.example\.com/g, (_, role, number) => {
    return `${networks[role]}${number}`;
  });
}

async function checkProductionDeployment(note) {
  const { cwd, output } = await rehearse({
    clusterFile: onLoopback(codeBlocks(PRODUCTION_PAGE, 'yaml')[0]),
    script: onLoopback(
      [...productionCommands(), 'echo "killed $leader"', 'milena topic describe payments -o json'].join('\n'),
    ),
    timeoutMs: SCRIPT_TIMEOUT_MS,
  });
  const [killed, leader] = [/^killed (10[123])$/m, /^leaderId:? +(10[123])$/im].map((each) => capture(each, output));
  expect(killed !== leader, `controller ${killed} still leads:\n${output}`);
  expect(output.includes('first record'), `the record was not read after the failover:\n${output}`);
  const replicas = [...output.matchAll(/"replicas": ?\[([^\]]*)\]/g)].map(([, ids]) => ids.split(',').length);
  expect(replicas.length > 0 && replicas.every((count) => count === 3), `a new topic lacks replicas:\n${output}`);
  const files = globSync(join(cwd, '{cluster,machines/*/etc/milena/*,machines/*/var/lib/milena/*}/**'));
  const exposed = files.filter((file) => (statSync(file).mode & 0o007) !== 0);
  expect(files.length > 0 && exposed.length === 0, `other users have access to: ${exposed.join(', ')}`);
  note(`leader changed from ${killed} to ${leader}`);
}

export async function run(note) {
  const startedAtMs = Date.now();
  await checkQuickstart();
  note(`quickstart: ${Date.now() - startedAtMs} ms`);
  await checkProductionDeployment(note);
}
