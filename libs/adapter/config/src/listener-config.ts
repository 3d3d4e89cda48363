import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { defaultListeners, endpointText, type Endpoint } from '@milena/model';
import { protocolMap, SECURITY_PROTOCOLS, type SecurityProtocol } from './listener-security';
import { isReachableHost, parseListeners, type ListenerItem } from './listeners';

/** A listener of this node: its name, bind address, advertised address and security protocol. */
export interface NodeListener {
  readonly name: string;
  /** The address to bind; an empty host means all interfaces. */
  readonly bind: Endpoint;
  /** The address that clients and other nodes connect to. */
  readonly advertised: Endpoint;
  readonly securityProtocol: SecurityProtocol;
}

/** The listeners of a node, grouped by purpose. */
export interface ListenerConfig {
  /** Listeners that serve the Kafka protocol to clients. On a broker they include `peer`. */
  readonly clients: readonly NodeListener[];
  /** The inter-broker listener, which serves gRPC as well as Kafka's protocol; set on a broker. */
  readonly peer: NodeListener | undefined;
  /** The controller listener, which serves gRPC to voters, observers and brokers; set on a controller. */
  readonly controller: NodeListener | undefined;
}

/**
 * Reads `listeners` and `advertised.listeners`, and adds any errors to `problems`. A listener without a host is
 * advertised with `hostname`.
 */
export function listenerConfig(server: ServerConfig, hostname: string, problems: ConfigProblem[]): ListenerConfig {
  const roles = server.list('process.roles');
  const isBroker = roles.includes('broker');
  const isController = roles.includes('controller');
  const items = server.list('listeners') ?? [
    ...(isBroker ? defaultListeners('broker') : []),
    ...(isController ? defaultListeners('controller') : []),
  ];
  const bound = parsed('listeners', items, server, problems);
  const advertised = parsed('advertised.listeners', server.list('advertised.listeners') ?? [], server, problems);
  const peerName = server.string('inter.broker.listener.name').toUpperCase();
  const controllerNames = server.list('controller.listener.names').map((name) => name.toUpperCase());
  for (const { name } of advertised) {
    if (!bound.some((listener) => listener.name === name)) {
      report(server, 'advertised.listeners', `the listener ${name} is not defined in listeners`, problems);
    }
  }
  // As in Kafka, a controller listener may bind a wildcard address without an entry in advertised.listeners.
  const implied = bound
    .filter(({ name, endpoint }) => controllerNames.includes(name) && !isReachableHost(endpoint.host))
    .map(({ name, endpoint }) => ({ name, endpoint: { ...endpoint, host: '' } }));
  const listeners = bound.map((item) => nodeListener(item, [...advertised, ...implied], hostname, server, problems));
  const controller = listeners.find(({ name }) => controllerNames.includes(name));
  const peer = listeners.find(({ name }) => name === peerName && name !== controller?.name);
  const clients = listeners.filter(({ name }) => (isBroker || name !== peerName) && !controllerNames.includes(name));
  if (bound.length > 0)
    checkRoles({ isBroker, isController, peerName, controllerNames }, { clients, peer, controller }, server, problems);
  return { clients, peer, controller };
}

function parsed(
  key: 'listeners' | 'advertised.listeners',
  items: readonly string[],
  server: ServerConfig,
  problems: ConfigProblem[],
): readonly ListenerItem[] {
  const outcome = parseListeners(items);
  if (outcome.ok) return outcome.value;
  report(server, key, outcome.message, problems);
  return [];
}

function nodeListener(
  { name, endpoint }: ListenerItem,
  advertised: readonly ListenerItem[],
  hostname: string,
  server: ServerConfig,
  problems: ConfigProblem[],
): NodeListener {
  const given = advertised.find((item) => item.name === name);
  const { host, port } = given?.endpoint ?? endpoint;
  const address = { host: host === '' ? hostname : host, port };
  if (!isReachableHost(address.host)) {
    const message = `cannot advertise ${name}://${endpointText(address)}, because clients cannot connect to a wildcard address; set a host, as in advertised.listeners=${name}://${hostname}:${address.port}`;
    report(server, given === undefined ? 'listeners' : 'advertised.listeners', message, problems);
  }
  if (endpoint.port === 0 || address.port === 0) {
    const key = endpoint.port === 0 ? 'listeners' : 'advertised.listeners';
    report(server, key, `the listener ${name} has port 0, which cannot be advertised; set a fixed port`, problems);
  }
  const protocol = protocolMap(server).get(name);
  if (protocol === undefined) {
    const message = `has no security protocol for the listener ${name}; add ${name}:PLAINTEXT`;
    report(server, 'listener.security.protocol.map', message, problems);
  }
  const securityProtocol = SECURITY_PROTOCOLS.find((each) => each === protocol) ?? 'PLAINTEXT';
  return { name, bind: endpoint, advertised: address, securityProtocol };
}

interface RoleNames {
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly peerName: string;
  readonly controllerNames: readonly string[];
}

function checkRoles(names: RoleNames, found: ListenerConfig, server: ServerConfig, problems: ConfigProblem[]): void {
  const { isBroker, isController, peerName, controllerNames } = names;
  if (isController && found.controller === undefined) {
    const wanted = controllerNames[0] ?? 'CONTROLLER';
    report(server, 'listeners', `the controller role needs a listener ${wanted} (controller.listener.names)`, problems);
  }
  if (!isController && found.controller !== undefined) {
    const message = `${found.controller.name} is a controller listener, and this node has no controller role`;
    report(server, 'listeners', message, problems);
  }
  if (isBroker && found.peer === undefined) {
    const message = `has no inter-broker listener ${peerName}; add it, or set inter.broker.listener.name to a listener that is not in controller.listener.names`;
    report(server, 'listeners', message, problems);
  }
  if (!isBroker && found.clients.length > 0) {
    const message = `only a broker can have client listeners (${found.clients.map(({ name }) => name).join(', ')}), and this node has no broker role`;
    report(server, 'listeners', message, problems);
  }
}

function report(
  server: ServerConfig,
  key: 'listeners' | 'advertised.listeners' | 'listener.security.protocol.map',
  message: string,
  problems: ConfigProblem[],
): void {
  problems.push({ origin: server.isGiven(key) ? server.origin(key) : undefined, key, message });
}
