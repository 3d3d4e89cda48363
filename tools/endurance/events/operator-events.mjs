// Routine work of an operator, by the steps of the manual.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect } from '../../conformance/harness/process.mjs';
import { LARGE_TOPIC, TOPICS } from '../clients/workload.mjs';

const ROLLING_RESTART_TIMEOUT_MS = 600_000;

async function restart(node) {
  await node.stop('SIGTERM');
  node.start();
}

/** docs/operate/rolling-upgrade.md. The nodes are children of this process, so `--exec` sends it a request. */
async function restartWithCli({ nodes, operator, directory }) {
  const restarted = new Set();
  const server = createServer((request, response) => {
    const node = nodes.find(({ name }) => request.url === `/${name}`);
    restarted.add(node);
    void restart(node).then(() => response.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  const exec = `"${process.execPath}" -e 'fetch("http://127.0.0.1:${port}/{host}")'`;
  const args = ['--exec', exec, '--timeout', '120', '--state-file', join(directory, 'rolling-restart.json')];
  await operator
    .milena(['cluster', 'rolling-restart', ...args], { timeoutMs: ROLLING_RESTART_TIMEOUT_MS })
    .finally(() => server.close());
  expect(restarted.size === nodes.length, `the rolling restart restarted ${restarted.size} of ${nodes.length} nodes`);
}

/** Apache Kafka has no gateway, which `milena cluster rolling-restart` needs. */
async function restartByHand(cluster) {
  const { leaderId } = await cluster.operator.describeQuorum();
  const controllers = cluster.withRole('controller').toSorted((a, b) => +(a.id === leaderId) - +(b.id === leaderId));
  for (const node of new Set([...controllers, ...cluster.nodes])) {
    await restart(node);
    await cluster.waitUntilHealthy();
  }
}

export const rollingRestart = ({ cluster }) => (cluster.system.isMilena ? restartWithCli : restartByHand)(cluster);

/** docs/security/certificate-rotation.md. */
export async function rotateCertificates({ cluster }) {
  await cluster.operator.renewCertificates();
  for (const node of cluster.nodes) await cluster.system.install(node, '--overwrite');
}

export const rotatePassword = ({ cluster }) => cluster.operator.setPassword();

/** Moves every replica of the largest topic off a broker, and lets a balance even that out where there is one. */
export async function balance({ cluster, node }) {
  const others = cluster.withRole('broker').filter((each) => each !== node);
  const assignments = Array.from({ length: TOPICS[LARGE_TOPIC].partitions }, (_, partition) => {
    const replicas = others.map((_other, index) => others[(index + partition) % others.length].id);
    return `${partition}=${replicas}`;
  });
  await cluster.operator.milena(['topic', 'reassign', LARGE_TOPIC, ...assignments, '--wait']);
  if (cluster.system.isMilena) await cluster.operator.milena(['cluster', 'balance', '--execute']);
}

/** docs/operate/add-and-remove-brokers.md: removes a broker, and adds an empty one with the same id. */
export async function decommission({ cluster, node }) {
  await cluster.operator.milena(['broker', 'decommission', `${node.id}`, '--wait']);
  await node.stop('SIGTERM');
  await cluster.replaceDisk(node);
  await cluster.startOnNewDisk(node);
  await cluster.waitUntilHealthy();
  await cluster.operator.milena(['cluster', 'balance', '--execute']);
}

/** Creates, fills, grows and deletes a topic, and changes the configuration of the brokers and of a topic in use. */
export async function changeTopics({ cluster: { operator } }) {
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
