import { globSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { root } from '../harness/cluster.mjs';
import { codeBlocks } from '../harness/page-commands.mjs';
import { expect, run as runCommand } from '../harness/process.mjs';

export const title =
  "the manual's quorum recovery runs as written on the secured cluster of the production deployment page";
export const needs = [];
export const tier = 'rotation';
export const timeoutMs = 300_000;
export const covers = ['docs/operate/backup-and-disaster-recovery.md', 'apps/milena/src/commands/quorum/'];

/** The commands that deploy the cluster and write a record, on other addresses than the case that runs the whole page. */
function deployment() {
  const blocks = codeBlocks('operate/production-deployment.md', 'sh');
  const failover = blocks.findIndex((block) => block.includes('kill -9'));
  return blocks.slice(0, failover).join('\n').replaceAll('127.0.0.1', '127.0.24.1');
}

/** Stops the three nodes with both roles, and recovers on node 1. The gateway and the shim keep running. */
function recovery() {
  const blocks = codeBlocks('operate/backup-and-disaster-recovery.md', 'sh');
  const step = (text) => blocks.find((block) => block.includes(text));
  return `
    ssh() { shift; "$@"; }
    start() { milena server --config "$BASE/node-$1/server.properties" >> "$BASE/node-$1/server.log" 2>&1 & }
    for id in 1 2 3; do kill -9 "$(cat "$BASE/node-$id/pid")"; wait "$(cat "$BASE/node-$id/pid")" || true; done
    cd "$BASE/node-1"
    for id in 2 3; do (unset HOST; HOST=node-$id DATA=$BASE/node-$id/data; ${step('ssh ')}); done
    ${step('quorum recover')}
    ${step('--yes-i-accept-data-loss')}
    CONTROLLER=\${HOST[1]}:9093
    for id in 1 2 3; do start $id; ready "\${HOST[$id]}:9404"; done
    ${step('quorum describe')}
    for id in 2 3; do
      milena quorum add-controller --config "$BASE/node-$id/server.properties" \\
        --bootstrap-controller "$CONTROLLER" --command-config "$BASE/admin/operator.properties"
    done
    ready "\${HOST[4]}:8080"
    ready "\${HOST[5]}:9404"
    echo "after the recovery" | milena produce orders
    milena consume orders -e
    quorum -o json`;
}

export async function run() {
  const cwd = mkdtempSync(join(tmpdir(), 'milena-recovery-'));
  const env = { CHECKOUT: root, PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}` };
  const script = `trap 'kill -9 $(jobs -p)' EXIT\n${deployment()}\n${recovery()}`;
  const options = { cwd, env, timeoutMs: 280_000, anyExit: true };
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script], options);
  const logs = globSync('**/server.log', { cwd }).map((log) => readFileSync(join(cwd, log), 'utf8').slice(-1500));
  expect(code === 0, [`exit ${code}`, stdout.slice(-3000), stderr.slice(-2000), ...logs].join('\n'));
  const afterwards = stdout.slice(stdout.lastIndexOf('onlyVoter'));
  for (const record of ['first record', 'after the recovery'])
    expect(afterwards.includes(record), `"${record}" was not read after the recovery:\n${afterwards}`);
  const { voters } = JSON.parse(`${stdout.trim().split('\n').at(-1)}`);
  expect(voters.length === 3, `the quorum has ${voters.length} voters`);
}
