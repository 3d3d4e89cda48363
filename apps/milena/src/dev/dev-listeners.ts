import { CommandFailure } from '@milena/cli-runtime';
import { isReachableHost, parseListeners, type ListenerItem } from '@milena/config';
import { endpointText, isLoopbackHost, parseEndpoint, SERVICES, type ProcessRole } from '@milena/model';
import { DEV_KINDS, devKind, MONITOR } from './dev-kinds';

type Keys = Readonly<Record<string, string>>;

const ADVERTISED = 'advertised.listeners';
/** The keys that list listeners. A key with the prefix of a listener also applies to the nodes that connect to it. */
const LIST_KEYS = [ADVERTISED, ...Object.values(SERVICES).map(({ listenersKey }) => listenersKey)];

/** Where clients reach a dev cluster. */
export interface DevHosts {
  /** The address on which the listeners for clients listen; undefined for 127.0.0.1. */
  readonly listen?: string | undefined;
  /** The host that brokers advertise to clients; undefined for the address on which they listen. */
  readonly advertise?: string | undefined;
}

/** Whether other machines or containers can connect to the cluster. */
export function isExposed({ listen }: DevHosts): boolean {
  return listen !== undefined && !isLoopbackHost(listen);
}

/**
 * Combines the stored addresses of a node with `--listen`, `--advertise` and `--set`. An item of a list of listeners applies
 * only to the nodes that have it, and a listener with a new name belongs to the brokers. Returns the node's config keys,
 * and the address at which this machine reaches each listener.
 */
export function nodeListeners(
  role: ProcessRole,
  stored: Keys,
  { listen, advertise }: DevHosts,
  settings: Keys,
): { readonly keys: Keys; readonly listeners: Keys } {
  const { listenersKey } = SERVICES[role];
  const { [MONITOR]: monitor = '', ...addresses } = stored;
  const has = (name: string) => name in stored || (role === 'broker' && !DEV_KINDS.some(({ ports }) => name in ports));
  const given = (key: string) =>
    listenerItems(key, settings[key]).filter(({ name }) => listenersKey !== 'listeners' || has(name));
  const defaults = Object.entries(addresses).map(([name, address]) => {
    const { host = '', port = 0 } = parseEndpoint(address) ?? {};
    return { name, endpoint: { host: devKind(role).clients.includes(name) ? (listen ?? host) : host, port } };
  });
  const bound = merged(defaults, given(listenersKey));
  if (role === 'controller' && bound[0]?.endpoint.port !== defaults[0]?.endpoint.port)
    throw new CommandFailure(2, '--set listeners: the port of CONTROLLER cannot be changed; use --any-port');
  const forClients = bound
    .filter(({ name }) => name === 'PLAINTEXT' && advertise !== undefined)
    .map(({ name, endpoint }) => ({ name, endpoint: { ...endpoint, host: advertise ?? '' } }));
  const advertised = listenersKey === 'listeners' ? merged(forClients, given(ADVERTISED)) : [];
  const keys = {
    [listenersKey]: listenersText(bound),
    ...(advertised.length > 0 && { [ADVERTISED]: listenersText(advertised) }),
    'monitor.listeners': `HTTP://${monitor}`,
    ...Object.fromEntries(Object.entries(settings).filter(([key]) => !LIST_KEYS.includes(key))),
  };
  const reached = bound.map(({ name, endpoint }) => [name, endpointText(locally(endpoint))] as const);
  return { keys, listeners: { ...Object.fromEntries(reached), [MONITOR]: monitor } };
}

/** The address at which this machine reaches a listener that is bound to `endpoint`. */
export function locally({ host, port }: ListenerItem['endpoint']): ListenerItem['endpoint'] {
  return { host: isReachableHost(host) ? host : '127.0.0.1', port };
}

/** Parses the value of a key such as `listeners`. Throws a CommandFailure if it is malformed. */
export function listenerItems(key: string, text = ''): readonly ListenerItem[] {
  const parsed = parseListeners(text.split(',').flatMap((item) => item.trim() || []));
  if (!parsed.ok) throw new CommandFailure(2, `${key}: ${parsed.message}`);
  return parsed.value;
}

export function listenersText(items: readonly ListenerItem[]): string {
  return items.map(({ name, endpoint }) => `${name}://${endpointText(endpoint)}`).join(',');
}

function merged(defaults: readonly ListenerItem[], given: readonly ListenerItem[]): readonly ListenerItem[] {
  return [...new Map([...defaults, ...given].map((item) => [item.name, item])).values()];
}
