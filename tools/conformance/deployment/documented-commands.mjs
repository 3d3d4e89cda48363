import { globSync, mkdtempSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { root } from '../harness/cluster.mjs';
import { capture, expect, run as runCommand } from '../harness/process.mjs';

export const title =
  'the commands of the production deployment page run as written, and the cluster survives its leader';
export const needs = [];
export const tier = 'core';
export const timeoutMs = 240_000;
export const covers = ['docs/operate/production-deployment.md', 'apps/milena/', 'libs/process/node-security/'];

/** Shorter than the timeout of the case, so that a script that hangs is reported with its output. */
const SCRIPT_TIMEOUT_MS = 200_000;

/**
 * Runs the `sh` blocks of a page as one bash script in an empty directory, and returns both the directory and the output.
 * The runner removes the directory and any server that the script leaves behind.
 */
async function runPage(page) {
  const blocks = readFileSync(join(root, page), 'utf8').matchAll(/^```sh\n(.*?)^```$/gms);
  const script = [...blocks].map(([, commands]) => commands).join('');
  const cwd = mkdtempSync(join(tmpdir(), 'milena-documented-'));
  const env = { CHECKOUT: root, PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}` };
  const options = { cwd, env, timeoutMs: SCRIPT_TIMEOUT_MS, anyExit: true };
  const { code, signal, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script], options);
  const logs = globSync('**/server.log', { cwd }).map(
    (log) => `${log}:\n${readFileSync(join(cwd, log), 'utf8').slice(-1500)}`,
  );
  expect(code === 0, [`${page}: exit ${code ?? signal}`, stdout.slice(-2000), stderr.slice(-2000), ...logs].join('\n'));
  return { cwd, output: stdout };
}

export async function run(note) {
  const { cwd, output } = await runPage('docs/operate/production-deployment.md');
  const failover = capture(/^(leader changed from [123] to [123])$/m, output);
  const afterFailover = output.slice(output.indexOf(failover));
  for (const record of ['first record', 'second record'])
    expect(afterFailover.includes(record), `"${record}" was not read after the failover:\n${afterFailover}`);
  expect(output.includes('topics/orders'), `the gateway did not list the topic:\n${output}`);
  const files = globSync(join(cwd, 'cluster/node-*/data/**'));
  const exposed = files.filter((file) => (statSync(file).mode & 0o007) !== 0);
  expect(files.length > 0 && exposed.length === 0, `other users have access to: ${exposed.join(', ')}`);
  note(failover);
}
