// A cluster whose controllers and brokers advertise only the gRPC proxies in front of their inter-node listeners.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { Cluster } from './cluster.ts';
import { newTraffic, PROXY_SOURCE, startGrpcProxy, type Traffic } from './grpc-proxy.ts';
import { configureNode, formatNode, randomClusterId } from './milena-node.ts';
import { listenersText, nodeProperties, staticQuorum } from './node-properties.ts';
import { freeListeners, type Properties } from './properties.ts';
import { startSlowLink } from './slow-link.ts';
import { temporaryDirectory } from './temporary-directory.ts';

interface RolePlan {
  role: ProcessRole;
  ids: number[];
  names: string[];
  proxied?: string;
}

/** What `withProxiedCluster` passes to its `work`. */
export interface ProxiedCluster {
  cluster: Cluster;
  traffic: Traffic;
  directConnections: () => number;
}

/** For each role: its node IDs, the names of its listeners, and the listener behind a proxy. */
const ROLES: RolePlan[] = [
  { role: 'controller', ids: [101, 102, 103], names: ['CONTROLLER'], proxied: 'CONTROLLER' },
  { role: 'broker', ids: [1, 2, 3], names: ['PLAINTEXT', 'INTERNAL'], proxied: 'INTERNAL' },
  { role: 'gateway', ids: [201], names: ['GRPC', 'HTTP'] },
  { role: 'zookeeper', ids: [301], names: ['ZOOKEEPER', 'GRPC'] },
];

/** Reserves the ports of a node and starts its proxy. `listeners` are the advertised addresses. */
async function planNode(
  plan: RolePlan,
  id: number,
  { data, traffic, latencyMs }: { data: string; traffic: Traffic; latencyMs: number },
) {
  const { role, names, proxied } = plan;
  const listeners = await freeListeners([...names, 'monitor']);
  const properties: Properties = {
    ...nodeProperties({ roles: [role], id, listeners }),
    'log.dirs': join(data, `node-${id}`),
  };
  const link = proxied !== undefined && latencyMs > 0 ? await startSlowLink(listeners[proxied]!, latencyMs) : undefined;
  const proxy = proxied === undefined ? undefined : await startGrpcProxy(link?.address ?? listeners[proxied]!, traffic);
  if (proxy !== undefined) {
    listeners[proxied!] = proxy.address;
    properties['advertised.listeners'] = listenersText(listeners, names);
  }
  return { role, id, listeners, config: join(data, `node-${id}.properties`), properties, proxy, link };
}

/** Counts the established connections to the proxied listeners that do not come from a proxy. */
function directConnections(proxies: readonly { target: string }[]) {
  const hex = (number: number | string, digits: number) =>
    Number(number).toString(16).toUpperCase().padStart(digits, '0');
  // /proc/net/tcp prints an IPv4 address in little-endian order.
  const ip = (text: string) => hex(Buffer.from(text.split('.').map(Number)).readUInt32LE(), 8);
  const targets = proxies.map(({ target }) => target.split(':')).map(([host, port]) => `${ip(host!)}:${hex(port!, 4)}`);
  const rows = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const established = rows.filter(([, local, , state]) => state === '01' && targets.includes(local!));
  return established.filter(([, , remote]) => !remote!.startsWith(ip(PROXY_SOURCE))).length;
}

/**
 * Runs `work({cluster, traffic, directConnections})` on three controllers, three brokers, a gateway and a shim. `set`
 * is added to the configuration of every node. `latencyMs` delays the traffic behind each proxy in both directions.
 */
export async function withProxiedCluster(
  set: Properties,
  work: (proxied: ProxiedCluster) => Promise<unknown>,
  { latencyMs = 0 } = {},
) {
  const data = temporaryDirectory('milena-proxied');
  const traffic = newTraffic();
  const nodes: Awaited<ReturnType<typeof planNode>>[] = [];
  for (const plan of ROLES)
    for (const id of plan.ids) nodes.push(await planNode(plan, id, { data, traffic, latencyMs }));
  const proxies = nodes.flatMap(({ proxy }) => proxy ?? []);
  const ofRole = (wanted: string) => nodes.filter(({ role }) => role === wanted);
  const bootstrap = ofRole('broker').map(({ listeners }) => listeners.PLAINTEXT);
  const quorum = staticQuorum(ofRole('controller'));
  const processes = nodes.map((node) => configureNode(node, { ...node.properties, ...quorum, ...set }));
  const cluster = new Cluster({ ready: { bootstrap: bootstrap.join(','), processes }, data, errors: [] });
  try {
    const clusterId = await randomClusterId();
    for (const { config } of [...ofRole('controller'), ...ofRole('broker')]) await formatNode(config, { clusterId });
    for (const { role, id } of processes) cluster.restart(role, id);
    for (const { role, id } of processes) await cluster.isReady(role, id, 60_000);
    await work({ cluster, traffic, directConnections: () => directConnections(proxies) });
  } finally {
    await cluster.stop();
    for (const proxy of proxies) proxy.close();
    for (const { link } of nodes) link?.close();
  }
}
