// The config keys that give a node its roles, its listeners and its quorum. This file imports only types, because the
// lab (tools/bench/lab) is bundled with it.
import type { ProcessRole } from '@milena/model';
import type { Properties, ServerKey } from './properties.ts';

/** The `host:port` of each listener of a node, by name. The one named `monitor` serves `/metrics` and `/readyz`. */
export type Listeners = Readonly<Record<string, string>>;

interface NodePlan {
  /** A broker in ZooKeeper mode has none. A node can have only one of the stateless roles, because each has `GRPC`. */
  roles?: readonly ProcessRole[];
  /** Optional for the stateless roles. */
  id?: number | undefined;
  listeners: Listeners;
}

/** The key and the names of each stateless service's listeners. */
const SERVICE_LISTENERS: { [Role in ProcessRole]?: { key: ServerKey; names: readonly string[] } } = {
  gateway: { key: 'admin.listeners', names: ['GRPC', 'HTTP'] },
  zookeeper: { key: 'zookeeper.listeners', names: ['ZOOKEEPER', 'GRPC'] },
  registry: { key: 'schema.registry.listeners', names: ['HTTP', 'GRPC'] },
};

/** Formats the listeners `names` as the value of a key such as `listeners`. */
export const listenersText = (listeners: Listeners, names: readonly string[] = Object.keys(listeners)) =>
  names.map((name) => `${name}://${listeners[name]}`).join();

/** The keys for a node's roles, ID and listeners. A listener that is not a stateless service's goes into `listeners`. */
export function nodeProperties({ roles = [], id, listeners }: NodePlan): Record<string, string> {
  const { monitor, ...named } = listeners;
  const services = roles.flatMap((role) => SERVICE_LISTENERS[role] ?? []);
  const others = Object.keys(named).filter((name) => !services.some(({ names }) => names.includes(name)));
  const values: [ServerKey, string][] = [
    ['process.roles', roles.join()],
    ['node.id', `${id ?? ''}`],
    ['listeners', listenersText(named, others)],
    ['monitor.listeners', monitor === undefined ? '' : `HTTP://${monitor}`],
  ];
  for (const { key, names } of services) values.push([key, listenersText(named, names)]);
  return Object.fromEntries(values.filter(([, value]) => value !== ''));
}

/** The keys of a quorum with fixed voters. Each voter has a listener named CONTROLLER. */
export const staticQuorum = (voters: readonly { id: number; listeners: Listeners }[]) =>
  ({
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters.map(({ id, listeners }) => `${id}@${listeners.CONTROLLER}`).join(),
  }) satisfies Properties;

/** The keys of a quorum that stores its voters in its log (KIP-853). */
export const dynamicQuorum = (bootstrapServers: readonly string[]) =>
  ({
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': bootstrapServers.join(),
  }) satisfies Properties;

/** The keys that advertise a broker's listeners PLAINTEXT, for clients, and INTERNAL, for other brokers. */
export const plaintextBroker = (listeners: Listeners) =>
  ({
    'advertised.listeners': listenersText(listeners, ['PLAINTEXT', 'INTERNAL']),
    'inter.broker.listener.name': 'INTERNAL',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
  }) satisfies Properties;
