import { deepStrictEqual, match } from 'node:assert';
import { spawn } from 'node:child_process';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce } from '../harness/clients/kcat.ts';
import { milena, milenaJson, runMilena } from '../harness/cluster.ts';
import { checkTableIsComplete } from '../harness/health-findings/finding-table.ts';
import { WITHIN_MS, type OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { placementRows } from '../harness/health-findings/placement-rows.ts';
import { runRows } from '../harness/health-findings/run-rows.ts';
import { expect, until, withDetails, type RunResult } from '../harness/process.ts';

export const title =
  "milena cluster health reports risks, and rejected writes by the brokers' min.insync.replicas under their cause";
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const cli = (...args: string[]) => runMilena(args, { anyExit: true, timeoutMs: 60_000 });

/** Waits until `milena cluster health` has this exit code, and prints this text. */
function untilPrinted(gateway: string[], code: number, pattern: RegExp) {
  let last: RunResult | undefined;
  return until(`exit code ${code} with ${pattern}`, WITHIN_MS, async () => {
    last = await cli('cluster', 'health', ...gateway);
    return last.code === code && pattern.test(last.stdout);
  }).catch((error: Error) => Promise.reject(withDetails(error, JSON.stringify(last))));
}

async function checkMinIsr(operated: OperatedCluster, gateway: string[]) {
  // Neither the gateway's file nor the metadata has the setting.
  await Promise.all([1, 2, 3].map((id) => operated.restart(id, { 'min.insync.replicas': 2 })));
  // A broker is ready while its partition has no leader, so broker 3 may still be the only member of this ISR.
  for (const id of [1, 2]) await operated.cluster.inEveryIsr('__consumer_offsets', id, WITHIN_MS);
  await operated.createTopic('orders', [[1, 3]]);
  await operated.stop(3);
  await untilPrinted(
    gateway,
    4,
    /\n1\. Broker 3 is fenced.*As a result:\n +- [^\n]*orders[^\n]*acks=all are rejected/s,
  );
  const options = { settings: ['acks=all', 'retries=0'], anyExit: true, timeoutMs: 60_000 };
  const { stderr } = await produce(operated.cluster.bootstrap, 'orders', 'one\n', options);
  match(stderr, /Not enough in-sync replicas/);
}

async function checkBrokerCommands(gateway: string[]) {
  const replicas = await milenaJson('broker', 'replicas', '1', ...gateway);
  deepStrictEqual(
    replicas.map(({ topic }) => topic),
    ['topics/__consumer_offsets', 'topics/orders'],
  );
  const unknown = await cli('broker', 'unregister', '9', ...gateway);
  expect(unknown.code !== 0 && /^milena: BROKER_ID_NOT_REGISTERED: .*\n$/.test(unknown.stderr), unknown.stderr);
  await milenaJson('broker', 'unregister', '3', '--dry-run', ...gateway);
  deepStrictEqual((await milenaJson('cluster', 'describe', ...gateway)).brokerCount, 3);
}

/** Checks the text, the exit codes and `--watch` of the command. */
async function checkCommand(operated: OperatedCluster) {
  const gateway = ['--admin-server', `127.0.0.1:1,${operated.adminServer}`];
  const watch = spawn(process.execPath, [milena, 'cluster', 'health', '--watch', ...gateway]);
  let watched = '';
  for (const stream of [watch.stdout, watch.stderr]) stream.on('data', (chunk: Buffer) => (watched += chunk));
  try {
    await untilPrinted(gateway, 0, /^The cluster is healthy\.\n$/);
    await checkMinIsr(operated, gateway);
    await checkBrokerCommands(gateway);
    await until('--watch to report the rejected writes', 30_000, () => watched.includes('acks=all are rejected'));
    await operated.kill(101);
    await untilPrinted(gateway, 5, /\n1\. No active controller is reachable, and controller 101 does not respond/);
    await until('--watch to report the lost quorum', 30_000, () => watched.includes('101 does not respond'));
    await operated.kill(201);
    await until('--watch to end with its gateway', 30_000, () => watch.exitCode === 1);
  } catch (error) {
    throw withDetails(error, watched);
  } finally {
    watch.kill('SIGKILL');
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await checkTableIsComplete();
  await runRows([placementRows], { startCluster, note, afterRows: checkCommand });
}
