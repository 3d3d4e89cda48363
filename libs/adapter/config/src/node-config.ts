import { resolve } from 'node:path';
import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { listenerConfig, type ListenerConfig } from './listener-config';
import type { ListenerOverrides } from './listener-overrides';
import { listenerSecurity, type ListenerSecurity } from './listener-security';
import { checkNodeId } from './node-id';
import { quorumConfig, type QuorumConfig } from './quorum-config';
import { serviceEndpoints, type ServiceEndpoints } from './service-endpoints';
import { withServiceClientAuth } from './service-security';
import { zookeeperConfig, type ZookeeperConfig } from './zookeeper-config';

/** What a process does, at least one of these. */
export interface NodeRoles {
  readonly broker: boolean;
  readonly controller: boolean;
  /** Serves the admin API. */
  readonly gateway: boolean;
  /** Speaks ZooKeeper's protocol. */
  readonly zookeeper: boolean;
}

/** Everything a process needs to know of itself, checked. Keys not singled out here are read from `server`. */
export interface NodeConfig {
  /** The properties file, as it was named; undefined without one. */
  readonly file: string | undefined;
  /** -1 for a broker that ZooKeeper is to give one; see `withNodeId`. */
  readonly nodeId: number;
  readonly roles: NodeRoles;
  /** The log directories, absolute paths; at least one, and none twice. */
  readonly dataFolders: readonly string[];
  /** Folder of the metadata log, and of the meta.properties that says whose node this is; the first of `dataFolders` unless set. */
  readonly metadataFolder: string;
  readonly rack: string | undefined;
  /** Kafka's `listeners`; those of the other services are `endpoints`. */
  readonly listeners: ListenerConfig;
  readonly endpoints: ServiceEndpoints;
  readonly quorum: QuorumConfig;
  /** Set in ZooKeeper mode, where brokers have no quorum. */
  readonly zookeeper: ZookeeperConfig | undefined;
  readonly server: ServerConfig;
  /** How the listener of that name is secured, here or where this node calls it. */
  readonly security: (listener: string) => ListenerSecurity;
  /** Names of the listeners at which services call each other. This node calls with the keys of the first. */
  readonly serviceListeners: readonly string[];
}

/** The same configuration, of the node that turned out to have this id. */
export function withNodeId(config: NodeConfig, nodeId: number): NodeConfig {
  const value = { text: `${nodeId}`, parsed: nodeId, origin: { source: 'file', place: 'meta.properties' } } as const;
  return { ...config, nodeId, server: config.server.with(new Map([['node.id', value]])) };
}

/** Works out a node's configuration from its keys; what is wrong is added to `problems`. */
export function nodeConfig(
  server: ServerConfig,
  {
    file,
    hostname,
    overrides,
  }: { readonly file?: string | undefined; readonly hostname: string; readonly overrides: ListenerOverrides },
  problems: ConfigProblem[],
): NodeConfig {
  const roles = server.list('process.roles');
  const dataFolders = (server.list('log.dirs') ?? server.list('log.dir')).map((folder) => resolve(folder));
  const [firstFolder = ''] = dataFolders;
  if (firstFolder === '' || new Set(dataFolders).size < dataFolders.length) {
    const message = firstFolder === '' ? 'must name a folder' : 'names a folder twice';
    problems.push({ origin: server.origin('log.dirs'), key: 'log.dirs', message });
  }
  checkNodeId(server, problems);
  const zookeeper = zookeeperConfig(server, problems);
  const ofControllers = zookeeper === undefined ? server.list('controller.listener.names').slice(0, 1) : [];
  const listeners = listenerConfig(server, hostname, problems);
  return {
    file,
    nodeId: server.number('node.id'),
    roles: {
      broker: roles.includes('broker'),
      controller: roles.includes('controller'),
      gateway: roles.includes('gateway'),
      zookeeper: roles.includes('zookeeper'),
    },
    dataFolders,
    metadataFolder: resolve(server.string('metadata.log.dir') ?? firstFolder),
    rack: server.string('broker.rack'),
    listeners,
    endpoints: serviceEndpoints(server, problems),
    quorum: quorumConfig(server, problems),
    zookeeper,
    server,
    security: (listener) => withServiceClientAuth(listenerSecurity(server, overrides, listener), listeners, overrides),
    serviceListeners: [...ofControllers, server.string('inter.broker.listener.name')].map((name) => name.toUpperCase()),
  };
}
