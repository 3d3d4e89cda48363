// Routine work of an operator, by the steps of the manual.
import { once } from 'node:events';
import { globSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';

import { join } from 'node:path';
import { portOf } from '../../conformance/harness/port-of.ts';
import { expect } from '../../conformance/harness/process.ts';
import { LARGE_TOPIC, TOPICS } from '../clients/workload.ts';
import { clusterFile } from '../cluster/cluster-file.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import type { Running } from './events.ts';

const ROLLING_RESTART_TIMEOUT_MS = 600_000;

async function restart(node: Node) {
  await node.stop('SIGTERM');
  node.start();
}

/** docs/operate/rolling-upgrade.md. The nodes are children of this process, so `--exec` sends it a request. */
async function restartWithCli({ nodes, operator, directory }: Cluster) {
  const restarted: string[] = [];
  const server = createServer((request, response) => {
    const node = nodes.find(({ name }) => request.url === `/${name}`)!;
    restarted.push(node.name);
    void restart(node).then(() => response.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = portOf(server);
  const exec = `"${process.execPath}" -e 'fetch("http://127.0.0.1:${port}/{host}")'`;
  const args = ['--exec', exec, '--timeout', '120s', '--state-file', join(directory, 'rolling-restart.json')];
  await operator
    .milena(['cluster', 'rolling-restart', ...args], { timeoutMs: ROLLING_RESTART_TIMEOUT_MS })
    .finally(() => server.close());
  const isEachOnce = restarted.length === nodes.length && new Set(restarted).size === nodes.length;
  expect(isEachOnce, `the rolling restart did not restart each host once: ${restarted.join(', ')}`);
}

/** Apache Kafka has no gateway, which `milena cluster rolling-restart` needs. */
async function restartByHand(cluster: Cluster) {
  const { leaderId } = await cluster.operator.describeQuorum();
  const controllers = cluster.withRole('controller').toSorted((a, b) => +(a.id === leaderId) - +(b.id === leaderId));
  for (const node of new Set([...controllers, ...cluster.nodes])) {
    await restart(node);
    await cluster.waitUntilHealthy();
  }
}

export const rollingRestart = ({ cluster }: Running<'rolling-restart'>) =>
  (cluster.system.isMilena ? restartWithCli : restartByHand)(cluster);

/** docs/security/certificate-rotation.md. */
export async function rotateCertificates({ cluster }: Running<'rotate-certificates'>) {
  await cluster.operator.renewCertificates();
  for (const node of cluster.nodes) await cluster.system.install(node, '--overwrite');
}

export const rotatePassword = ({ cluster }: Running<'rotate-password'>) => cluster.operator.setPassword();

/** docs/operate/maintenance-mode.md. The restart must not give the machine a leadership. */
export async function maintenance({ cluster, node }: Running<'maintenance'>) {
  const onMachine = (command: string, ...options: string[]) =>
    cluster.operator.milena(['broker', command, '--machine', node.name, ...options]);
  await onMachine('maintenance', '--wait');
  await onMachine('restart-check');
  await restart(node);
  await cluster.waitUntilHealthy();
  const led = Object.keys(cluster.partitions).filter((name) => node.ids.includes(cluster.partitions[name]!.leader));
  expect(led.length === 0, `${node.name} is in maintenance mode, but leads ${led.join(', ')}`);
  await onMachine('maintenance', '--off');
  await cluster.waitForPartitions(`are not led by ${node.name} again`, ({ leader, replicas: [preferred] }) => {
    return leader === preferred || !node.ids.includes(preferred!);
  });
}

/** Moves all replicas of the largest topic to one broker of each machine, and lets a balance even that out. */
export async function balance({ cluster, brokerIndex }: Running<'balance'>) {
  const brokers = cluster.withRole('broker').map(({ ids }) => ids[brokerIndex % ids.length]);
  const assignments = Array.from({ length: TOPICS[LARGE_TOPIC]!.partitions }, (_, partition) => {
    const replicas = brokers.map((_id, index) => brokers[(index + partition) % brokers.length]);
    return `${partition}=${replicas}`;
  });
  await cluster.operator.milena(['topic', 'reassign', LARGE_TOPIC, ...assignments, '--wait']);
  if (cluster.system.isMilena) await cluster.operator.milena(['cluster', 'balance', '--execute']);
}

/** "Change the number of brokers of a host" in docs/operate/production-deployment.md. */
async function changeBrokerCount(cluster: Cluster, node: Node, count: number) {
  node.brokerCount = count;
  await cluster.operator.updateService(node, clusterFile(cluster));
  await cluster.system.install(node, '--overwrite');
  await restart(node);
  await cluster.waitUntilHealthy();
}

/** Removes the last broker of a machine, and adds an empty one. The whole machine has nowhere to move its replicas. */
export async function decommission({ cluster, node }: Running<'decommission'>) {
  const { operator } = cluster;
  const { stderr } = await operator.milena(['broker', 'decommission', '--machine', node.name], { anyExit: true });
  expect(stderr.includes('INVALID_REPLICATION_FACTOR'), `the decommission of ${node.name} was not rejected: ${stderr}`);
  const id = node.ids.at(-1)!;
  await operator.milena(['broker', 'decommission', `${id}`, '--wait']);
  await changeBrokerCount(cluster, node, node.ids.length - 1);
  for (const retired of globSync(`${node.logDirectoryOf(id)}.retired.*`)) rmSync(retired, { recursive: true });
  await changeBrokerCount(cluster, node, node.ids.length);
  await operator.milena(['cluster', 'balance', '--execute']);
}

/** Creates, fills, grows and deletes a topic, and changes the configuration of the brokers and of a topic in use. */
export async function changeTopics({ cluster: { operator } }: Running<'change-topics'>) {
  const topic = 'scratch';
  await operator.milena(['topic', 'create', topic, '--partitions', '20']);
  await operator.milena(['config', 'set', 'topic', LARGE_TOPIC, 'index.interval.bytes=512', 'flush.messages=100']);
  await operator.milena(['config', 'set', 'broker', 'default', 'log.cleaner.backoff.ms=5000']);
  await operator.milena(['produce', topic], { input: 'record\n'.repeat(1_000) });
  await operator.milena(['topic', 'add-partitions', topic, '--total', '30']);
  await operator.milena(['topic', 'delete', topic]);
  const reset = ['--delete', 'index.interval.bytes', '--delete', 'flush.messages'];
  await operator.milena(['config', 'set', 'topic', LARGE_TOPIC, ...reset]);
  await operator.milena(['config', 'set', 'broker', 'default', '--delete', 'log.cleaner.backoff.ms']);
}
