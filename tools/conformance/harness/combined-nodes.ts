// Nodes with several roles, each one `milena server` process, started from files as an operator writes them.
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { Cluster, type ClusterProcess } from './cluster.ts';
import { configureNode, formatNode, MILENA, randomClusterId, serverCommand } from './milena-node.ts';
import { nodeProperties, plaintextBroker, staticQuorum, type Listeners } from './node-properties.ts';
import { withDetails } from './process.ts';
import { amended, freeListeners, type Overrides, type Properties } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

type CombinedRole = keyof typeof listenersOf;

export interface CombinedNodesOptions {
  count?: number;
  roles?: readonly CombinedRole[];
  set?: Overrides;
  startedBy?: readonly string[];
  command?: readonly string[];
}

const listenersOf = {
  broker: ['PLAINTEXT', 'INTERNAL'],
  controller: ['CONTROLLER'],
  zookeeper: ['ZOOKEEPER', 'GRPC'],
};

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
  command: cli = MILENA,
}: CombinedNodesOptions = {}) {
  const isBroker = roles.includes('broker');
  const data = temporaryDirectory('milena-combined');
  const rolesOfNodes = Array<readonly CombinedRole[]>(count).fill(roles);
  if (!roles.includes('controller')) rolesOfNodes.push(['controller']);
  const nodes: { id: number; roles: readonly CombinedRole[]; listeners: Listeners }[] = [];
  for (const [index, itsRoles] of rolesOfNodes.entries()) {
    const listeners = await freeListeners([...itsRoles.flatMap((role) => listenersOf[role]), 'monitor']);
    nodes.push({ id: index + 1, roles: itsRoles, listeners });
  }
  const withRole = (role: CombinedRole) => nodes.filter((node) => node.roles.includes(role));
  const clusterId = await randomClusterId(cli);
  const processes: ClusterProcess[] = [];
  for (const node of nodes) {
    const directory = join(data, `node-${node.id}`);
    const config = join(directory, 'server.properties');
    const properties: Record<string, string> = {
      ...nodeProperties(node),
      ...staticQuorum(withRole('controller')),
      ...(node.roles.includes('broker') && plaintextBroker(node.listeners)),
      'log.dirs': join(directory, 'data'),
    } satisfies Properties;
    const argv = [...startedBy, ...serverCommand(config, cli)];
    const configured = configureNode({ ...node, role: node.roles[0]!, config, argv }, amended(properties, set));
    await formatNode(config, { clusterId, cli });
    processes.push(...node.roles.map((role) => ({ ...configured, role })));
  }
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
