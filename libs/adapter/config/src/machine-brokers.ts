import { format, join, parse, resolve } from 'node:path';
import { directoriesText, SERVER_KEYS, withoutDynamicConfigs, type ConfigProblem } from '@milena/config-schema';
import { BROKERS_DIRECTORY, endpointText, type Endpoint } from '@milena/model';
import { isReachableHost } from './listeners';
import type { NodeConfig } from './node-config';
import { GENERATED_IDS } from './node-id';

const PORT_MAX = 65_535;

/** One of the brokers that a configuration with `broker.count` runs on its machine. */
export interface MachineBroker {
  readonly nodeId: number;
  /** The log directories as absolute paths, in the order of `log.dirs`. */
  readonly dataDirs: readonly string[];
  readonly metadataDir: string;
  /** The configs in which this broker differs from the machine's configuration; empty for the first broker. */
  readonly overrides: Readonly<Record<string, string>>;
}

/** The node ID of a machine's broker number `index` (from 0). `step` is `broker.node.id.step`. */
export function derivedNodeId(
  firstId: number,
  index: number,
  step = Number(SERVER_KEYS['broker.node.id.step'].default),
): number {
  return firstId + index * step;
}

/** A listener's port on a machine's broker number `index` (from 0). `step` is `broker.port.step`. */
export function derivedPort(
  firstPort: number,
  index: number,
  step = Number(SERVER_KEYS['broker.port.step'].default),
): number {
  return firstPort + index * step;
}

/** The directory of a machine's broker other than the first, inside one of the configured directories. */
export function brokerSubdirectory(directory: string, nodeId: number): string {
  return join(directory, BROKERS_DIRECTORY, `${nodeId}`);
}

/** Derives `count` brokers from a machine's configuration. The first keeps the configured ID, ports and directories. */
export function machineBrokers(config: NodeConfig, count: number): readonly MachineBroker[] {
  const { nodeId, dataDirs, metadataDir } = config;
  return Array.from({ length: count }, (_, index) =>
    index === 0 ? { nodeId, dataDirs, metadataDir, overrides: {} } : derivedBroker(config, index),
  );
}

function derivedBroker(config: NodeConfig, index: number): MachineBroker {
  const { server } = config;
  const nodeId = derivedNodeId(config.nodeId, index, server.number('broker.node.id.step'));
  const inside = (directory: string): string => brokerSubdirectory(resolve(directory), nodeId);
  const dataDirs = config.dataDirs.map(inside);
  const metadataDir = inside(config.metadataDir);
  const listeners = (side: Side): string =>
    derivedListeners(config, index, side)
      .map(({ name, endpoint }) => `${name}://${endpointText(endpoint)}`)
      .join();
  const cordoned = withoutDynamicConfigs(server).list('cordoned.log.dirs');
  const auditLog = server.string('audit.log.file');
  const overrides = {
    'node.id': `${nodeId}`,
    listeners: listeners('bind'),
    'advertised.listeners': listeners('advertised'),
    'log.dirs': directoriesText(dataDirs),
    ...(server.isGiven('metadata.log.dir') && { 'metadata.log.dir': metadataDir }),
    ...(cordoned.length > 0 && {
      'cordoned.log.dirs': directoriesText(cordoned.map((dir) => (dir === '*' ? dir : inside(dir)))),
    }),
    ...(auditLog && { 'audit.log.file': auditLogOf(auditLog, nodeId) }),
  };
  return { nodeId, dataDirs, metadataDir, overrides };
}

type Side = 'bind' | 'advertised';

function derivedListeners(
  { listeners, server }: NodeConfig,
  index: number,
  side: Side,
): readonly { readonly name: string; readonly endpoint: Endpoint }[] {
  return listeners.clients.map(({ name, [side]: { host, port } }) => ({
    name,
    endpoint: { host, port: derivedPort(port, index, server.number('broker.port.step')) },
  }));
}

/** The owner's name goes before the extension, so that the file name differs from those of rotated files. */
function auditLogOf(path: string, owner: number | 'supervisor'): string {
  const { dir, name, ext } = parse(path);
  return format({ dir, name: `${name}-${owner}`, ext });
}

/** A machine's configuration with the audit log of its supervisor, for failed TLS handshakes on `monitor.listeners`. */
export function withSupervisorAuditLog(config: NodeConfig): NodeConfig {
  const key = 'audit.log.file';
  const path = config.server.string(key);
  if (!path) return config;
  const text = auditLogOf(path, 'supervisor');
  return {
    ...config,
    server: config.server.with(new Map([[key, { text, parsed: text, origin: config.server.origin(key) }]])),
  };
}

/** The audit log of a node. For the first broker of a supervisor, also those of the supervisor and its other brokers. */
export function machineAuditLogs({ server, nodeId, supervisedIds }: NodeConfig): readonly string[] {
  const path = server.string('audit.log.file');
  if (!path) return [];
  const [firstId, ...otherIds] = supervisedIds;
  const others = firstId === nodeId ? [...otherIds, 'supervisor' as const] : [];
  return [path, ...others.map((owner) => auditLogOf(path, owner))];
}

/** Returns why a configuration that is valid for one broker cannot run `count` of them; undefined if it can. */
export function brokerCountProblem(config: NodeConfig, count: number | 'auto'): ConfigProblem | undefined {
  if (count === 1 || config.supervisedIds.length > 0) return undefined;
  const message = modeProblem(config) ?? (count === 'auto' ? undefined : derivationProblem(config, count));
  if (message === undefined) return undefined;
  return { origin: config.server.origin('broker.count'), key: 'broker.count', message };
}

function modeProblem({ server, zookeeper }: NodeConfig): string | undefined {
  if (server.list('process.roles').join() !== 'broker')
    return 'several brokers require process.roles=broker; run the other roles in a process of their own';
  return zookeeper && 'several brokers require KRaft mode; migrate the cluster from ZooKeeper first';
}

function derivationProblem(config: NodeConfig, count: number): string | undefined {
  const ids = machineBrokers(config, count).map(({ nodeId }) => nodeId);
  const tooHigh = ids.find((id) => id >= GENERATED_IDS.first);
  if (tooHigh !== undefined)
    return `the derived node ID ${tooHigh} is not below ${GENERATED_IDS.first}; lower broker.node.id.step`;
  const voter = config.quorum.voters.find(({ id }) => ids.includes(id));
  if (voter !== undefined)
    return `the derived node ID ${voter.id} belongs to a controller in controller.quorum.voters; change broker.node.id.step`;
  return portProblem(config, count, 'bind') ?? portProblem(config, count, 'advertised');
}

function portProblem(config: NodeConfig, count: number, side: Side): string | undefined {
  const { monitor } = config.endpoints;
  const taken = side === 'bind' && monitor !== undefined ? [{ owner: 'monitor.listeners', endpoint: monitor }] : [];
  for (const [index, { nodeId }] of machineBrokers(config, count).entries()) {
    const own = derivedListeners(config, index, side).map(({ name, endpoint }) => ({
      owner: `the ${side === 'bind' ? '' : 'advertised '}listener ${name} of broker ${nodeId}`,
      endpoint,
    }));
    for (const { owner, endpoint } of own) {
      if (endpoint.port > PORT_MAX) return `${owner} would have the port ${endpoint.port}; lower broker.port.step`;
      const other = taken.find((each) => overlaps(each.endpoint, endpoint));
      if (other !== undefined)
        return `${owner} would have the same port ${endpoint.port} as ${other.owner}; change broker.port.step`;
    }
    taken.push(...own);
  }
  return undefined;
}

/** A wildcard address takes its port on every interface. */
function overlaps(left: Endpoint, right: Endpoint): boolean {
  const isSameHost = left.host === right.host || !isReachableHost(left.host) || !isReachableHost(right.host);
  return left.port === right.port && isSameHost;
}
