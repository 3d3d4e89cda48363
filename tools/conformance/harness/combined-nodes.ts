// Nodes with several roles, each one `milena server` process, started from files as an operator writes them.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { Cluster, milena, root } from './cluster.ts';
import { run, withDetails } from './process.ts';
import { amended, reservePort, writeProperties, type Overrides, type Properties } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

type CombinedRole = keyof typeof listenersOf;

interface CombinedNode {
  id: number;
  roles: readonly CombinedRole[];
  listeners: Record<string, string>;
  config: string;
}

export interface CombinedNodesOptions {
  count?: number;
  roles?: readonly CombinedRole[];
  set?: Overrides;
  startedBy?: readonly string[];
  command?: readonly string[];
}

const host = '127.0.0.1';
const listenersOf = {
  broker: ['PLAINTEXT', 'INTERNAL'],
  controller: ['CONTROLLER'],
  zookeeper: ['ZOOKEEPER', 'GRPC'],
};

/** A broker's listener settings other than `listeners`. */
const brokerKeys = (advertised: string) =>
  ({
    'advertised.listeners': advertised,
    'inter.broker.listener.name': 'INTERNAL',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
  }) satisfies Properties;

/** The configuration of a node, without overrides. */
function propertiesOf({ id, roles, listeners, config }: CombinedNode, voters: string): Record<string, string> {
  const text = (names: string[]) => names.map((name) => `${name}://${listeners[name]}`).join(',');
  return {
    'process.roles': roles.join(','),
    'node.id': `${id}`,
    listeners: text(roles.filter((role) => role !== 'zookeeper').flatMap((role) => listenersOf[role])),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters,
    'monitor.listeners': `HTTP://${listeners.monitor}`,
    ...(roles.includes('broker') ? brokerKeys(text(listenersOf.broker)) : {}),
    ...(roles.includes('zookeeper') ? { 'zookeeper.listeners': text(listenersOf.zookeeper) } : {}),
    'log.dirs': join(config, '..', 'data'),
  } satisfies Properties;
}

/**
 * Formats and starts `count` nodes with IDs from 1 and the same roles. If these do not include controller, one more node
 * is the controller. Resolves when clients see all brokers, or every node is ready. `startedBy` is a wrapper command that
 * executes its arguments, and `command` runs the `milena` command line.
 */
export async function startCombinedNodes({
  count = 3,
  roles = ['broker', 'controller'],
  set = {},
  startedBy = [],
  command = [process.execPath, milena],
}: CombinedNodesOptions = {}) {
  const isBroker = roles.includes('broker');
  const data = temporaryDirectory('milena-combined');
  const rolesOfNodes = Array<readonly CombinedRole[]>(count).fill(roles);
  if (!roles.includes('controller')) rolesOfNodes.push(['controller']);
  const nodes: CombinedNode[] = [];
  for (const [index, itsRoles] of rolesOfNodes.entries()) {
    const id = index + 1;
    const listeners: Record<string, string> = {};
    for (const name of [...itsRoles.flatMap((role) => listenersOf[role]), 'monitor'])
      listeners[name] = `${host}:${await reservePort()}`;
    nodes.push({ id, roles: itsRoles, listeners, config: join(data, `node-${id}`, 'server.properties') });
  }
  const withRole = (role: CombinedRole) => nodes.filter((node) => node.roles.includes(role));
  const voters = withRole('controller').map(({ id, listeners }) => `${id}@${listeners.CONTROLLER}`);
  const storage = (...args: string[]) => run(command[0]!, [...command.slice(1), 'storage', ...args]);
  const { stdout: clusterId } = await storage('random-uuid');
  for (const node of nodes) {
    mkdirSync(join(node.config, '..'));
    writeProperties(node.config, amended(propertiesOf(node, voters.join(',')), set));
    await storage('format', '--cluster-id', clusterId.trim(), '--config', node.config);
  }
  const processes = nodes.flatMap(({ id, listeners, config, ...node }) => {
    const argv = [...startedBy, ...command, 'server', '--config', config];
    return node.roles.map((role) => ({ role, id, listeners, argv, cwd: root }));
  });
  const bootstrap = withRole('broker').map(({ listeners }) => listeners.PLAINTEXT);
  const cluster = new Cluster({ ready: { bootstrap: bootstrap.join(','), processes }, data, errors: [] });
  for (const node of nodes) cluster.restart(node.roles[0]!, node.id);
  const isUp = () => (isBroker ? cluster.seesBrokers(count, 60_000) : untilReady(cluster, roles[0]!));
  await isUp().catch(async (error) => {
    const log = cluster.recentLog();
    await cluster.stop();
    throw withDetails(error, log);
  });
  return cluster;
}

async function untilReady(cluster: Cluster, role: ProcessRole) {
  for (const id of cluster.ids(role)) await cluster.isReady(role, id, 60_000);
}
