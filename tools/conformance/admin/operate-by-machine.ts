import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import type { AdminMethod, AdminRequest } from '../harness/clients/admin-messages.ts';
import { partitionsOf } from '../harness/clients/kcat.ts';
import { createTopic, milena, milenaJson, startCluster, type Cluster } from '../harness/cluster.ts';
import { expect, run as execute, until } from '../harness/process.ts';

export const title = 'the restart check, a rolling restart, maintenance mode and decommissioning work by machine';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 480_000;

const withinMs = 120_000;
/** The services by node id. Machines a and b have a supervisor, and machine c has two separate brokers. */
const SERVICES: Record<number, { machine: string; count: number }> = {
  1: { machine: 'a', count: 2 },
  2: { machine: 'b', count: 2 },
  3: { machine: 'c', count: 1 },
  4: { machine: 'c', count: 1 },
};

const gatewayOf = (cluster: Cluster, name: string) => cluster.listener('gateway', cluster.ids('gateway')[0]!, name);
const call = <Method extends AdminMethod>(cluster: Cluster, method: Method, request: AdminRequest<Method>) =>
  adminCallers['JSON over HTTP']({ http: gatewayOf(cluster, 'HTTP') })(method, request);
const brokersOf = async (cluster: Cluster) => (await call(cluster, 'BrokerService/ListBrokers', {})).brokers ?? [];
const argvOf = (cluster: Cluster, args: readonly string[]) => [
  milena,
  ...args,
  '--admin-server',
  gatewayOf(cluster, 'GRPC'),
];

/** Runs a command, checks its exit code, and checks that its output matches `pattern`. */
async function expectCommand(cluster: Cluster, line: string, code: number, pattern: RegExp) {
  const result = await execute(process.execPath, argvOf(cluster, line.split(' ')), {
    anyExit: true,
    timeoutMs: withinMs,
  });
  const output = result.stdout + result.stderr;
  expect(result.code === code && pattern.test(output), `${line}: exit ${result.code}: ${output}`);
}

function isFree(port: number) {
  return new Promise<boolean>((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, () => server.close(() => resolve(true)));
  });
}

/** A `broker.port.step` with which a second broker gets free ports. */
async function freePortStep(cluster: Cluster, id: number) {
  const ports = Object.values(cluster.process('broker', id).listeners).map((address) =>
    Number(address.split(':').at(-1)),
  );
  for (let step = 100; ; step++)
    if ((await Promise.all(ports.map((port) => isFree(port + step)))).every(Boolean)) return step;
}

async function restartService(cluster: Cluster, id: number, { machine, count } = SERVICES[id]!) {
  await cluster.terminate('broker', id, withinMs);
  const settings = [
    `broker.count=${count}`,
    `broker.machine.id=${machine}`,
    `broker.port.step=${await freePortStep(cluster, id)}`,
  ];
  cluster.restart(
    'broker',
    id,
    settings.flatMap((setting) => ['--set', setting]),
  );
}

function untilActive(cluster: Cluster, ids: number[]) {
  return until(`brokers ${ids} to be active`, withinMs, async () => {
    const active = (await brokersOf(cluster)).filter(({ state, machineId }) => state === 'STATE_ACTIVE' && machineId);
    return `${active.map(({ brokerId }) => brokerId)}` === `${ids}`;
  });
}

async function restartCheck(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'shared', { partitions: 1, replicas: 3 });
  await expectCommand(cluster, 'broker restart-check --machine a --wait', 0, /Machine a \(nodes 1, 1001\) may stop/);
  await call(cluster, 'TopicService/ReassignPartitions', {
    name: 'topics/shared',
    placements: [{ partitionIndex: 0, replicaIds: [1, 1001, 2] }],
  });
  await until('the reassignment', withinMs, async () => {
    const { replicas } = (await partitionsOf(cluster.bootstrap, 'shared'))[0]!;
    return `${replicas.map(({ id }) => id)}` === '1,1001,2';
  });
  await expectCommand(cluster, 'broker restart-check 1001', 1, /topics\/shared.*nodes 1, 1001 must not stop now/s);
  await expectCommand(cluster, 'broker restart-check --machine a', 1, /machine a \(nodes 1, 1001\) must not stop now/);
  const page: { safe: boolean; nodeIds: number[] } = JSON.parse(
    await (await fetch(`http://${cluster.monitor('broker', 1)}/restart-check`)).text(),
  );
  expect(!page.safe && `${page.nodeIds}` === '1,1001', `/restart-check of the supervisor: ${JSON.stringify(page)}`);
  await expectCommand(cluster, 'broker restart-check 3 --wait', 0, /Node 3 may stop/);
  await expectCommand(cluster, 'broker restart-check --machine x', 3, /the known machines are a, b, c/);
  await call(cluster, 'TopicService/DeleteTopic', { name: 'topics/shared' });
}

/**
 * Runs a rolling restart of the brokers, and returns the ids for which it ran its command. The command only records the
 * id, and this function restarts the service. The CLI is killed and resumed while the first service restarts.
 */
async function rollingRestart(cluster: Cluster, options: readonly string[], services = SERVICES) {
  const file = join(cluster.data, 'restarts');
  writeFileSync(file, '');
  const command = ['cluster', 'rolling-restart', '--role', 'broker', '--exec', `echo {id} >> ${file}`, ...options];
  const argv = argvOf(cluster, [...command, '--state-file', `${file}.json`]);
  let output = '';
  const start = (more: readonly string[]) => {
    const child = spawn(process.execPath, [...argv, ...more], { stdio: ['ignore', 'ignore', 'pipe'] });
    child.stderr.on('data', (chunk: Buffer) => (output += chunk));
    return child;
  };
  let cli = start([]);
  const restarted: number[] = [];
  try {
    await until('the rolling restart to end', 2 * withinMs, async () => {
      const id = readFileSync(file, 'utf8').split('\n').slice(0, -1).map(Number)[restarted.length];
      if (id === undefined) return cli.exitCode !== null;
      const { partitions } = await call(cluster, 'TopicService/ListPartitions', { parent: 'topics/orders' });
      expect(
        partitions!.every(({ isrIds }) => isrIds!.length === 3),
        `an ISR is incomplete when service ${id} restarts`,
      );
      await restartService(cluster, id, services[id]);
      if (restarted.push(id) > 1) return false;
      cli.kill('SIGKILL');
      await once(cli, 'exit');
      cli = start(['--resume']);
      return false;
    });
    expect(cli.exitCode === 0, `rolling-restart: exit ${cli.exitCode}: ${output}`);
    return restarted;
  } finally {
    cli.kill('SIGKILL');
  }
}

async function maintenance(cluster: Cluster) {
  const listed = await milenaJson('broker', 'list', '--machine', 'b', '-b', cluster.bootstrap);
  expect(`${listed.map(({ id }) => id)}` === '2,1002', `the brokers of machine b: ${JSON.stringify(listed)}`);
  await expectCommand(
    cluster,
    'broker maintenance --machine b --wait',
    0,
    /^2 +maintenance +\d+ +0 .*\n1002 +maintenance +\d+ +0 /m,
  );
  await expectCommand(cluster, 'cluster health', 4, /All brokers of machine b are in maintenance mode/);
  await expectCommand(
    cluster,
    'broker maintenance --machine b --off',
    0,
    /^2 +normal +\d+ +[1-9].*\n1002 +normal +\d+ +[1-9]/m,
  );
  await expectCommand(cluster, 'broker maintenance 2 --off', 0, /broker 2 is not in maintenance mode/);
}

/** Machine a is restarted with a decommissioned broker still configured, and machine b with a lower count. */
async function lowerCount(cluster: Cluster) {
  await expectCommand(
    cluster,
    'broker decommission 1001 1002 --wait',
    0,
    /1001 +decommissioned.*\n1002 +decommissioned/,
  );
  const restarted = await rollingRestart(cluster, ['--exclude', '3', '4'], {
    ...SERVICES,
    2: { machine: 'b', count: 1 },
  });
  expect(`${restarted}` === '1,2', `restarted services ${restarted}`);
}

async function removeMachine(cluster: Cluster) {
  await call(cluster, 'TopicService/DeleteTopic', { name: 'topics/orders' });
  await expectCommand(cluster, 'broker decommission --machine c --wait', 0, /3 +decommissioned.*\n4 +decommissioned/);
  await expectCommand(cluster, 'broker decommission --machine c --undo', 0, /3 +recommissioned\n4 +recommissioned/);
  await untilActive(cluster, [1, 2, 3, 4]);
  for (const id of [3, 4]) await cluster.kill9('broker', id);
  await untilActive(cluster, [1, 2]);
  await expectCommand(cluster, 'cluster health', 4, /All brokers of machine c are fenced/);
  await expectCommand(cluster, 'broker unregister --machine c', 0, /3 +unregistered\n4 +unregistered/);
  expect((await brokersOf(cluster)).length === 2, 'a broker of machine c is still registered');
}

export async function run() {
  const cluster = await startCluster({
    controllers: 1,
    brokers: 4,
    gateways: 1,
    set: ['min.insync.replicas=2'],
    readyWithinMs: withinMs,
  });
  try {
    for (const id of cluster.ids('broker')) await restartService(cluster, id);
    await untilActive(cluster, [1, 2, 3, 4, 1001, 1002]);
    await createTopic(cluster.bootstrap, 'orders', { partitions: 12, replicas: 3 });
    await restartCheck(cluster);
    const restarted = await rollingRestart(cluster, []);
    expect(`${restarted}` === '1,2,3,4', `restarted services ${restarted}`);
    await maintenance(cluster);
    await lowerCount(cluster);
    await removeMachine(cluster);
  } finally {
    await cluster.stop();
  }
}
