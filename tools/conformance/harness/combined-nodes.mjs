// Nodes with several roles, each one `milena server` process, started from files as an operator writes them.
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster, milena, root } from './cluster.mjs';
import { run, withDetails } from './process.mjs';
import { amended, reservePort, writeProperties } from './properties.mjs';

const host = '127.0.0.1';
const listenersOf = {
  broker: ['PLAINTEXT', 'INTERNAL'],
  controller: ['CONTROLLER'],
  zookeeper: ['ZOOKEEPER', 'GRPC'],
};

/** A broker's listener settings other than `listeners`. */
const brokerKeys = (advertised) => ({
  'advertised.listeners': advertised,
  'inter.broker.listener.name': 'INTERNAL',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
});

/**
 * Formats and starts `count` nodes with IDs from 1 and the same roles, which must include controller. Resolves when
 * clients see all brokers, or every node is ready. `startedBy` is a wrapper command that executes its arguments.
 */
export async function startCombinedNodes({
  count = 3,
  roles = ['broker', 'controller'],
  set = {},
  startedBy = /** @type {string[]} */ ([]),
} = {}) {
  const isBroker = roles.includes('broker');
  const data = mkdtempSync(join(tmpdir(), 'milena-combined-'));
  const nodes = [];
  for (let id = 1; id <= count; id += 1) {
    const listeners = {};
    for (const name of [...roles.flatMap((role) => listenersOf[role]), 'monitor'])
      listeners[name] = `${host}:${await reservePort()}`;
    nodes.push({ id, listeners, config: join(data, `node-${id}`, 'server.properties') });
  }
  const voters = nodes.map(({ id, listeners }) => `${id}@${listeners.CONTROLLER}`).join(',');
  const { stdout: clusterId } = await run(process.execPath, [milena, 'storage', 'random-uuid']);
  for (const { id, listeners, config } of nodes) {
    mkdirSync(join(config, '..'));
    const text = (names) => names.map((name) => `${name}://${listeners[name]}`).join(',');
    const properties = {
      'process.roles': roles.join(','),
      'node.id': `${id}`,
      listeners: text(roles.filter((role) => role !== 'zookeeper').flatMap((role) => listenersOf[role])),
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': voters,
      'monitor.listeners': `HTTP://${listeners.monitor}`,
      ...(isBroker ? brokerKeys(text(listenersOf.broker)) : {}),
      ...(roles.includes('zookeeper') ? { 'zookeeper.listeners': text(listenersOf.zookeeper) } : {}),
      'log.dirs': join(config, '..', 'data'),
    };
    writeProperties(config, amended(properties, set));
    await run(process.execPath, [milena, 'storage', 'format', '--cluster-id', clusterId.trim(), '--config', config]);
  }
  const processes = nodes.flatMap(({ id, listeners, config }) => {
    const argv = [...startedBy, process.execPath, milena, 'server', '--config', config];
    return roles.map((role) => ({ role, id, listeners, argv, cwd: root }));
  });
  const bootstrap = nodes.map(({ listeners }) => listeners.PLAINTEXT).join(',');
  const cluster = new Cluster({ ready: { bootstrap, processes }, data, errors: [] });
  for (const { id } of nodes) cluster.restart(roles[0], id);
  const isUp = () => (isBroker ? cluster.seesBrokers(count, 60_000) : untilReady(cluster, roles[0]));
  await isUp().catch(async (error) => {
    const log = cluster.recentLog();
    await cluster.stop();
    throw withDetails(error, log);
  });
  return cluster;
}

async function untilReady(cluster, role) {
  for (const id of cluster.ids(role)) await cluster.isReady(role, id, 60_000);
}
