// Runs pages of the manual that start a development cluster and then use it from a second terminal.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, dirname } from 'node:path';
import type { ReadyLine } from '../../../apps/milena/src/dev/ready-line.ts';
import { root } from './cluster.ts';
import { readSteps } from './page-commands.ts';
import { expect, run, until } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const PAGE_TIMEOUT_MS = 45_000;
const END_OF_STEP = '--- end of step ---';

const PATH = `${dirname(process.execPath)}${delimiter}${process.env.PATH}`;

/**
 * Runs a page's `npm start` command, and calls `use` with the addresses of the cluster. The cluster gets free ports and a
 * temporary data directory, because other cases or a developer's own cluster may be using the default ones.
 */
async function withDevCluster<Result>(
  command: string,
  env: NodeJS.ProcessEnv,
  use: (ready: ReadyLine) => Promise<Result>,
) {
  const data = temporaryDirectory('milena-page');
  const separator = command.includes(' -- ') ? '' : '--';
  const child = spawn('bash', ['-c', `${command.trim()} ${separator} --any-port --json --data "$1"`, 'bash', data], {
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
    const readyLine = await until('the development cluster to be ready', PAGE_TIMEOUT_MS, () => {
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
function redirect(commands: string, { bootstrap, http }: ReadyLine) {
  return commands.replaceAll('127.0.0.1:9092', bootstrap).replaceAll('127.0.0.1:8080', http);
}

/**
 * Starts a cluster with the first `sh` block of `pages`, and runs all other blocks in one shell. Fails if a command fails, or
 * prints something else than its page shows. Returns all output.
 * @param pages Paths relative to `docs`.
 */
export async function runOnDevCluster(pages: string[]) {
  const [start, ...steps] = pages.flatMap(readSteps);
  const env = { PATH, MILENA_COMMAND_CONFIG: undefined, npm_config_update_notifier: 'false', no_proxy: '127.0.0.1' };
  const timeoutMs = pages.length * PAGE_TIMEOUT_MS;
  const { stdout } = await withDevCluster(start!.commands, env, (addresses) => {
    const script = steps.map(({ commands }) => `${redirect(commands, addresses)}printf %s '${END_OF_STEP}'\n`).join('');
    return run('bash', ['-euo', 'pipefail', '-c', script], { cwd: root, env, timeoutMs });
  });
  const outputs = stdout.split(END_OF_STEP);
  expect(
    steps.some(({ expected }) => expected !== undefined),
    `${pages.join(', ')} show no output to compare`,
  );
  for (const [index, { commands, expected }] of steps.entries()) {
    const output = outputs[index];
    expect(expected === undefined || output === expected, `${commands}printed:\n${output}\ninstead of:\n${expected}`);
  }
  return stdout;
}
