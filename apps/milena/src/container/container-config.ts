import { environmentEntries, readProperties, type ListenerItem } from '@milena/config';
import { DEVELOPMENT_DEFAULTS } from '@milena/config-schema';
import { parseEndpoint, SERVICES } from '@milena/model';
import type { Seed } from '@milena/seed';
import { listenerItems, listenersText } from '../dev/dev-listeners';
import { internalTopicKeys } from '../dev/internal-topic-keys';
import type { ContainerMachine } from './container-machine';
import { containerSasl, type ContainerSasl } from './container-sasl';

type Environment = Readonly<Record<string, string | undefined>>;
type Given = ReadonlyMap<string, string>;

/** Where Milena's, Apache Kafka's and Bitnami's images look for a mounted file. */
const CONFIG_FILES = [
  '/etc/milena/server.properties',
  '/mnt/shared/config/server.properties',
  '/bitnami/kafka/config/server.properties',
];
/** Where Apache Kafka's, Confluent's and Bitnami's images store data. The first is the default. */
const DATA_DIRECTORIES = [
  '/var/lib/kafka/data',
  '/bitnami/kafka/data',
  '/tmp/kraft-combined-logs',
  '/tmp/kafka-logs',
] as const;
/** The variables that are not broker configs: this image reads them itself, or they are about a JVM or a client. */
const OTHER_VARIABLE =
  /^KAFKA_(CREATE_TOPICS|KRAFT_CLUSTER_ID|INITIAL_CONTROLLERS|ENABLE_KRAFT|(CLIENT|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)S?|SECURITY_PROTOCOL|(\w+_)?OPTS|(JMX|LOG4J|TOOLS_LOG4J)_\w+)$/;
const CONTAINER_PORT = 19092;
/** With one of these keys, the user has laid out the listeners, and the image adds none for containers. */
const LISTENER_KEYS = [
  'listener.security.protocol.map',
  'inter.broker.listener.name',
  'security.inter.broker.protocol',
];

/** The configuration of the node in the development image, as arguments of `loadNodeConfig`. */
export interface ContainerConfig extends Pick<ContainerSasl, 'scramUsers' | 'login'> {
  readonly file: string | undefined;
  readonly environment: Environment;
  /** As `key=value`. */
  readonly overrides: readonly string[];
  /** Whether the node is a whole cluster, because no variable gives it roles or a ZooKeeper. */
  readonly isStandalone: boolean;
  readonly warnings: readonly string[];
}

/** Adds what the images of Apache Kafka, Confluent and Bitnami imply to the given configs. Throws a CommandFailure. */
export function containerConfig(variables: Environment, seed: Seed, machine: ContainerMachine): ContainerConfig {
  const file = CONFIG_FILES.find((path) => machine.readFile(path) !== undefined);
  // Those images take an empty variable for an unset one.
  const environment = Object.fromEntries(
    Object.entries({ ...seed.env, ...variables }).filter(([name, value]) => value && !OTHER_VARIABLE.test(name)),
  );
  const inFile = file === undefined ? [] : readProperties(file, machine.readFile(file) ?? '');
  const entries = [...inFile, ...environmentEntries(environment)].map(({ key, text }) => [key, text.trim()] as const);
  const given = new Map([...entries, ...Object.entries(seed.config)]);
  const isStandalone = !given.has('process.roles') && !given.has('zookeeper.connect');
  const defaults = {
    'allow.unauthenticated.network.access': 'true',
    'sasl.allow.cleartext.credentials': 'true',
    'http.allowed.hosts': '*',
    'admin.listeners': 'GRPC://:9644,HTTP://:8080',
    'schema.registry.listeners': 'HTTP://:8081,GRPC://localhost:9645',
    ...(!given.has('log.dir') && { 'log.dirs': dataDirectory(machine) }),
    ...(isStandalone && internalTopicKeys(1)),
    ...(isStandalone && seed.developmentDefaults && DEVELOPMENT_DEFAULTS),
  };
  const node = { ...clientListenerKeys(given, isStandalone, machine) };
  Object.assign(node, modeKeys(new Map([...given, ...Object.entries(node)]), seed));
  const sasl = containerSasl(new Map([...given, ...Object.entries(node)]), variables, machine);
  const missing = Object.entries(defaults).filter(([key]) => !given.has(key));
  const overrides = Object.entries({ ...Object.fromEntries(missing), ...seed.config, ...node, ...sasl.keys });
  return { ...sasl, file, environment, isStandalone, overrides: overrides.map((entry) => entry.join('=')) };
}

/** The data directory in a mounted volume, so that the data outlives the container. */
function dataDirectory({ mounts }: ContainerMachine): string {
  const volumes = mounts.filter((path) => path !== '/' && path !== '/tmp' && path !== '');
  const isMounted = (directory: string) => volumes.some((path) => `${directory}/`.startsWith(`${path}/`));
  return DATA_DIRECTORIES.find(isMounted) ?? DATA_DIRECTORIES[0];
}

function clientListenerKeys(given: Given, isStandalone: boolean, machine: ContainerMachine): Record<string, string> {
  const { PLAINTEXT: port } = SERVICES.broker.ports;
  const bound = listenerItems('listeners', given.get('listeners'));
  const advertised = listenerItems('advertised.listeners', given.get('advertised.listeners'));
  const isPlain = [...bound, ...advertised].every(
    ({ name, endpoint }) => name === 'PLAINTEXT' && endpoint.port !== CONTAINER_PORT,
  );
  // The registry and other containers get a listener of their own, because they may not reach the host's address.
  if (isStandalone && isPlain && !LISTENER_KEYS.some((key) => given.has(key))) {
    const forHost = given.get('advertised.listeners') ?? `PLAINTEXT://localhost:${bound[0]?.endpoint.port ?? port}`;
    return {
      listeners: `${given.get('listeners') ?? `PLAINTEXT://:${port}`},INTERNAL://:${CONTAINER_PORT}`,
      'advertised.listeners': `${forHost},INTERNAL://${machine.address}:${CONTAINER_PORT}`,
    };
  }
  if (bound.length > 0 || given.get('process.roles') === 'controller') return {};
  // As in Confluent's image, the node listens at the advertised ports.
  const derived = advertised.map(({ name, endpoint }) => ({ name, endpoint: { ...endpoint, host: '' } }));
  return { listeners: listenersText(derived) || `PLAINTEXT://:${port}` };
}

function modeKeys(given: Given, seed: Seed): Record<string, string> {
  if (given.has('zookeeper.connect') && !given.has('process.roles')) return zookeeperModeKeys(given);
  const roles = (given.get('process.roles') ?? 'broker,controller,gateway,registry').split(/\s*,\s*/);
  const nodeId = given.get('node.id') ?? given.get('broker.id') ?? '1';
  const name = given.get('controller.listener.names') ?? 'CONTROLLER';
  const keys = {
    'process.roles': [...new Set([...roles, ...(seed.schemas.length > 0 ? ['registry'] : [])])].join(','),
    ...(!given.has('broker.id') && { 'node.id': nodeId }),
    'controller.listener.names': name,
  };
  return roles.includes('controller') ? { ...keys, ...controllerKeys(given, nodeId, name.split(',')[0] ?? '') } : keys;
}

/** Kafka ignores the settings of KRaft in ZooKeeper mode, where CONTROLLER is the name of an ordinary listener. */
function zookeeperModeKeys(given: Given): Record<string, string> {
  if (given.has('controller.listener.names')) return {};
  return { 'controller.listener.names': 'NO_CONTROLLER', 'controller.quorum.voters': '' };
}

/** Adds the controller listener and a quorum of one, unless they are given. */
function controllerKeys(given: Given, nodeId: string, name: string): Record<string, string> {
  const listeners = listenerItems('listeners', given.get('listeners'));
  const voters = given.get('controller.quorum.voters')?.split(',');
  const voter = voters?.map((each) => each.trim().split('@')).find(([id]) => id === nodeId)?.[1];
  const own = listeners.find((each) => each.name === name.toUpperCase());
  const port = (own?.endpoint ?? parseEndpoint(voter ?? ''))?.port ?? unusedPort(listeners);
  const protocols = given.get('listener.security.protocol.map');
  const hasProtocol = protocols === undefined || protocols.toUpperCase().includes(`${name.toUpperCase()}:`);
  const hasQuorum = voters !== undefined || given.has('controller.quorum.bootstrap.servers');
  return {
    ...(own === undefined && { listeners: listenersText([...listeners, { name, endpoint: { host: '', port } }]) }),
    ...(!hasProtocol && { 'listener.security.protocol.map': `${protocols},${name}:PLAINTEXT` }),
    ...(!hasQuorum && {
      'controller.quorum.voters': `${nodeId}@${own?.endpoint.host.replace('0.0.0.0', '') || 'localhost'}:${port}`,
    }),
  };
}

function unusedPort(listeners: readonly ListenerItem[]): number {
  let port: number = SERVICES.controller.ports.CONTROLLER;
  while (listeners.some(({ endpoint }) => endpoint.port === port)) port += 1;
  return port;
}
