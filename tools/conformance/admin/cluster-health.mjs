import { deepStrictEqual } from 'node:assert';
import { spawn } from 'node:child_process';
import { milena, milenaJson } from '../harness/cluster.mjs';
import { expect, run as runCommand, until, withDetails } from '../harness/process.mjs';

export const title =
  "milena cluster health reports rejected writes by the brokers' min.insync.replicas, a lost voter and a lost quorum";
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'rotation';
export const timeoutMs = 300_000;
export const covers = [
  'libs/server/gateway-server/src/health/',
  'apps/milena/src/commands/cluster/',
  'apps/milena/src/commands/broker/',
  'libs/cli/cli-runtime/src/gateway/',
];

const cli = (...args) => runCommand(process.execPath, [milena, ...args], { anyExit: true, timeoutMs: 60_000 });

/** Waits until the report has exactly these findings, and returns it with the exit code. */
async function awaitFindings(gateway, wanted) {
  let last = '';
  return until(`the findings [${wanted}]`, 90_000, async () => {
    const { code, stdout, stderr } = await cli('cluster', 'health', ...gateway, '-o', 'json');
    last = stdout + stderr;
    const health = stdout === '' ? undefined : JSON.parse(stdout);
    return `${health?.findings.map((finding) => finding.code)}` === `${wanted}` && { code, health };
  }).catch((error) => Promise.reject(new Error(`${error.message}: ${last}`)));
}

async function checkMinIsr(cluster, gateway) {
  // Only the brokers have the setting: neither the gateway's file nor the metadata does.
  for (const id of cluster.ids('broker')) {
    cluster.signal('broker', id, 'SIGTERM');
    await cluster.exited('broker', id, 30_000);
    cluster.restart('broker', id, ['--set', 'min.insync.replicas=2']);
    await cluster.isReady('broker', id, 60_000);
  }
  await milenaJson('topic', 'create', 'orders', '--partitions=1', '--replication-factor=2', '-b', cluster.bootstrap);
  deepStrictEqual((await awaitFindings(gateway, [])).code, 0);

  await cluster.kill9('broker', 2);
  const wanted = ['BROKER_FENCED', 'PARTITIONS_UNDER_MIN_ISR', 'PARTITIONS_UNDER_REPLICATED'];
  const { code, health } = await awaitFindings(gateway, wanted);
  deepStrictEqual([code, health.underMinIsrPartitionCount], [4, 1]);
  const produce = ['-b', cluster.bootstrap, '-P', '-t', 'orders', '-X', 'acks=all', '-X', 'retries=0'];
  const { stderr } = await runCommand('kcat', produce, { input: 'one\n', anyExit: true, timeoutMs: 60_000 });
  expect(/Not enough in-sync replicas/.test(stderr), `the producer was not rejected: ${stderr}`);
}

async function checkBrokerCommands(gateway) {
  const replicas = await milenaJson('broker', 'replicas', '1', ...gateway);
  deepStrictEqual(
    replicas.map(({ topic }) => topic),
    ['topics/orders'],
  );
  const unknown = await cli('broker', 'unregister', '9', ...gateway);
  expect(unknown.code !== 0 && /^milena: BROKER_ID_NOT_REGISTERED: .*\n$/.test(unknown.stderr), unknown.stderr);
  await milenaJson('broker', 'unregister', '2', '--dry-run', ...gateway);
  deepStrictEqual((await milenaJson('cluster', 'describe', ...gateway)).brokerCount, 2);
}

async function checkQuorum(cluster, gateway) {
  cluster.restart('broker', 2);
  await cluster.kill9('controller', 103);
  deepStrictEqual((await awaitFindings(gateway, ['CONTROLLER_BEHIND'])).health.findings[0].resources, ['nodes/103']);
  await cluster.kill9('controller', 102);
  const { code, health } = await awaitFindings(gateway, ['NO_ACTIVE_CONTROLLER']);
  deepStrictEqual([code, health.findings[0].resources], [5, ['nodes/102', 'nodes/103']]);
}

export async function run(_note, { startCluster }) {
  const cluster = await startCluster({ controllers: 3, brokers: 2, gateways: 1, readyWithinMs: 180_000 });
  const [id] = cluster.ids('gateway');
  const gateway = ['--admin-server', `127.0.0.1:1,${cluster.listener('gateway', id, 'GRPC')}`];
  const watch = spawn(process.execPath, [milena, 'cluster', 'health', '--watch', ...gateway]);
  let watched = '';
  for (const stream of [watch.stdout, watch.stderr]) stream.on('data', (chunk) => (watched += chunk));
  try {
    await checkMinIsr(cluster, gateway);
    await checkBrokerCommands(gateway);
    await until('--watch to report the rejected writes', 30_000, () => watched.includes('acks=all are rejected'));
    await checkQuorum(cluster, gateway);
    await until('--watch to report the lost quorum', 30_000, () => watched.includes('102 and 103 do not respond'));
    await cluster.kill9('gateway', id);
    await until('--watch to end with its gateway', 30_000, () => watch.exitCode === 1);
  } catch (error) {
    throw withDetails(error, watched);
  } finally {
    watch.kill('SIGKILL');
    await cluster.stop();
  }
}
