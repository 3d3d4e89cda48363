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
export const covers = [
  'libs/core/controller/src/cluster/',
  'docs/operate/backup-and-disaster-recovery.md',
  'apps/milena/src/commands/quorum/',
];

const SECOND_RECOVERY = '== second recovery';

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
    start() { milena server --config "$BASE/node-$1/server.properties" >> "$BASE/node-$1/server.log" 2>&1 & PID[$1]=$!; }
    for id in 1 2 3; do kill -9 "$(cat "$BASE/node-$id/pid")"; wait "$(cat "$BASE/node-$id/pid")" || true; done
    cd "$BASE/node-1"
    for id in 2 3; do (unset HOST; HOST=node-$id DATA=$BASE/node-$id/data; ${step('ssh ')}); done
    ${step('quorum recover')}
    ${step('--yes-i-accept-data-loss')}
    CONTROLLER=\${HOST[1]}:9093
    for id in 1 2 3; do start $id; ready "\${HOST[$id]}:9404"; done
    ${step('quorum describe')}
    for id in 2 3; do
      milena quorum add-controller "$id" \\
        --bootstrap-controller "$CONTROLLER" --command-config "$BASE/admin/operator.properties"
    done
    ready "\${HOST[4]}:8080"
    ready "\${HOST[5]}:9404"
    echo "after the recovery" | milena produce orders
    milena consume orders -e
    quorum -o json`;
}

/** Loses nodes 2 and 3 with their disks. Node 1 has the only copy of the records, and must lead without an operator. */
function recoveryOfLastNode() {
  return `
    until [ "$(milena topic describe orders | grep -cE '[0-9],[0-9],[0-9] +[0-9],[0-9],[0-9]')" = 3 ]; do sleep 1; done
    kill -9 "\${PID[2]}" "\${PID[3]}"
    sleep 6 # If node 1 is the active controller, it resigns meanwhile.
    kill "\${PID[1]}"; wait "\${PID[1]}"
    milena quorum recover --config server.properties --lost-brokers 2,3 --yes-i-accept-data-loss "$CLUSTER_ID"
    start 1; ready "\${HOST[1]}:9404"
    milena consume orders -e`;
}

export async function run() {
  const cwd = mkdtempSync(join(tmpdir(), 'milena-recovery-'));
  const env = { CHECKOUT: root, PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}` };
  const script = `trap 'kill -9 $(jobs -p)' EXIT\n${deployment()}\n${recovery()}\necho '${SECOND_RECOVERY}'\n${recoveryOfLastNode()}`;
  const options = { cwd, env, timeoutMs: 280_000, anyExit: true };
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script], options);
  const logs = globSync('**/server.log', { cwd }).map((log) => readFileSync(join(cwd, log), 'utf8').slice(-1500));
  expect(code === 0, [`exit ${code}`, stdout.slice(-3000), stderr.slice(-2000), ...logs].join('\n'));
  const [first = '', second = ''] = stdout.split(SECOND_RECOVERY);
  for (const output of [first, second]) {
    const afterwards = output.slice(output.lastIndexOf('onlyVoter'));
    for (const record of ['first record', 'after the recovery'])
      expect(afterwards.includes(record), `"${record}" was not read after the recovery:\n${afterwards}`);
  }
  const { voters } = JSON.parse(`${first.trim().split('\n').at(-1)}`);
  expect(voters.length === 3, `the quorum has ${voters.length} voters`);
}
