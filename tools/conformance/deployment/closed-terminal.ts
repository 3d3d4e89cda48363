import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { milenaJson, startCluster, type Cluster } from '../harness/cluster.ts';
import { capture, expect, until } from '../harness/process.ts';

export const title =
  'a broker logs text to a terminal unless JSON is requested, and survives SIGHUP and a closed terminal';
export const needs = ['script'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const covers = ['tools/build/'];

/** Runs broker 1 on a terminal of its own, closes the terminal, and checks that the broker still serves and stops. */
async function runOnTerminal(cluster: Cluster, format: string) {
  const exitCodeFile = join(cluster.data, `exit-code-${format}`);
  const command = cluster.process('broker', 1).argv.map((word) => `'${word}'`);
  // The shell ignores SIGHUP so that it can record the exit code. Node does not inherit that.
  const shell = `trap '' HUP; ${command.join(' ')} & echo "pid $!."; wait $!; echo $? > '${exitCodeFile}'`;
  const env = { ...process.env, SHELL: '/bin/sh', MILENA_LOG_FORMAT: format };
  const terminal = spawn('script', ['-qfc', shell, '/dev/null'], { env });
  let screen = '';
  terminal.stdout.on('data', (chunk) => (screen += chunk));
  await cluster.isReady('broker', 1, 60_000);
  const pid = Number(capture(/pid (\d+)\./, screen));
  process.kill(pid, 'SIGHUP');
  const line = await until('SIGHUP to be logged', 30_000, () => /^.*ignoring SIGHUP.*$/m.exec(screen)?.[0]);
  expect(line.startsWith('{') === (format === 'json'), `with MILENA_LOG_FORMAT=${format} the broker logged: ${line}`);

  terminal.kill('SIGKILL');
  await once(terminal, 'exit');
  // The broker logs this signal, and so writes to the closed terminal.
  process.kill(pid, 'SIGHUP');
  await milenaJson('topic', 'list', '-b', cluster.listener('broker', 1, 'PLAINTEXT'));
  process.kill(pid, 'SIGTERM');
  const readExitCode = () => existsSync(exitCodeFile) && (readFileSync(exitCodeFile, 'utf8').trim() || false);
  const exitCode = await until('the broker to exit', 30_000, readExitCode);
  expect(exitCode === '0', `the broker exited with ${exitCode} after its terminal was closed`);
}

export async function run() {
  const cluster = await startCluster({ controllers: 1, brokers: 2 });
  try {
    await cluster.terminate('broker', 1, 30_000);
    for (const format of ['', 'json']) await runOnTerminal(cluster, format);
  } finally {
    await cluster.stop();
  }
}
