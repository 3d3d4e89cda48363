// A cluster whose controllers and brokers advertise only the gRPC proxies in front of their inter-node listeners.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { Cluster, milena, root } from './cluster.ts';
import { newTraffic, PROXY_SOURCE, startGrpcProxy, type Traffic } from './grpc-proxy.ts';
import { run } from './process.ts';
import { reservePort, writeProperties, type Properties, type ServerKey } from './properties.ts';
import { startSlowLink } from './slow-link.ts';
import { temporaryDirectory } from './temporary-directory.ts';

interface RolePlan {
  role: ProcessRole;
  ids: number[];
  key: ServerKey;
  names: string[];
  proxied?: string;
}

/** What `withProxiedCluster` passes to its `work`. */
export interface ProxiedCluster {
  cluster: Cluster;
  traffic: Traffic;
  directConnections: () => number;
}

/** For each role: its node IDs, the config key and names of its listeners, and the listener behind a proxy. */
const ROLES: RolePlan[] = [
  { role: 'controller', ids: [101, 102, 103], key: 'listeners', names: ['CONTROLLER'], proxied: 'CONTROLLER' },
  { role: 'broker', ids: [1, 2, 3], key: 'listeners', names: ['PLAINTEXT', 'INTERNAL'], proxied: 'INTERNAL' },
  { role: 'gateway', ids: [201], key: 'admin.listeners', names: ['GRPC', 'HTTP'] },
  { role: 'zookeeper', ids: [301], key: 'zookeeper.listeners', names: ['ZOOKEEPER', 'GRPC'] },
];

/** Reserves the ports of a node and starts its proxy. `listeners` are the advertised addresses. */
async function planNode(
  plan: RolePlan,
  id: number,
  { data, traffic, latencyMs }: { data: string; traffic: Traffic; latencyMs: number },
) {
  const { role, key, names, proxied } = plan;
  const listeners: Record<string, string> = {};
  for (const name of [...names, 'monitor']) listeners[name] = `127.0.0.1:${await reservePort()}`;
  const text = () => names.map((name) => `${name}://${listeners[name]}`).join(',');
  const properties: Properties = {
    'process.roles': role,
    'node.id': id,
    [key]: text(),
    'log.dirs': join(data, `node-${id}`),
  };
  properties['monitor.listeners'] = `HTTP://${listeners.monitor}`;
  const link = proxied !== undefined && latencyMs > 0 ? await startSlowLink(listeners[proxied]!, latencyMs) : undefined;
  const proxy = proxied === undefined ? undefined : await startGrpcProxy(link?.address ?? listeners[proxied]!, traffic);
  if (proxy !== undefined) {
    listeners[proxied!] = proxy.address;
    properties['advertised.listeners'] = text();
  }
  const config = join(data, `node-${id}.properties`);
  const argv = [process.execPath, milena, 'server', '--config', config];
  return { role, id, listeners, argv, cwd: root, config, properties, proxy, link };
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
  const processes: Awaited<ReturnType<typeof planNode>>[] = [];
  for (const plan of ROLES)
    for (const id of plan.ids) processes.push(await planNode(plan, id, { data, traffic, latencyMs }));
  const proxies = processes.flatMap(({ proxy }) => proxy ?? []);
  const ofRole = (wanted: string) => processes.filter(({ role }) => role === wanted);
  const bootstrap = ofRole('broker').map(({ listeners }) => listeners.PLAINTEXT);
  const voters = ofRole('controller').map(({ id, listeners }) => `${id}@${listeners.CONTROLLER}`);
  const common: Properties = {
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters.join(','),
    ...set,
  };
  const cluster = new Cluster({ ready: { bootstrap: bootstrap.join(','), processes }, data, errors: [] });
  try {
    for (const { config, properties } of processes) writeProperties(config, { ...properties, ...common });
    const { stdout: clusterId } = await run(process.execPath, [milena, 'storage', 'random-uuid']);
    for (const { config } of [...ofRole('controller'), ...ofRole('broker')])
      await run(process.execPath, [milena, 'storage', 'format', '--cluster-id', clusterId.trim(), '--config', config]);
    for (const { role, id } of processes) cluster.restart(role, id);
    for (const { role, id } of processes) await cluster.isReady(role, id, 60_000);
    await work({ cluster, traffic, directConnections: () => directConnections(proxies) });
  } finally {
    await cluster.stop();
    for (const proxy of proxies) proxy.close();
    for (const { link } of processes) link?.close();
  }
}
