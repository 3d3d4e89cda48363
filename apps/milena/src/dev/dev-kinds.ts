import { PROCESS_ROLES, SERVICES, STATELESS_ROLES, type ProcessRole } from '@milena/model';

/** The option of `milena dev` that counts the services of one kind, which is also their key in `cluster.json`. */
export type DevGroup = 'controllers' | 'brokers' | 'gateways' | 'shims' | 'registries';

/** What a dev cluster needs to know about a role besides its entry in `SERVICES`. */
interface DevSettings {
  readonly group: DevGroup;
  /** Node id of the first service. Ids are unique across kinds. */
  readonly firstId: number;
  /** Port of the first service's `MONITOR` listener. */
  readonly monitorPort: number;
  /** Name of the gRPC listener, which also serves the health service. */
  readonly grpc: string;
  /** Names of the listeners for clients, to which `--listen` applies. */
  readonly clients: readonly string[];
}

/** The settings shared by all services of one kind. */
export interface DevKind extends DevSettings {
  readonly role: ProcessRole;
  /**
   * Ports of the first service, by listener name; the n-th service adds 100 x (n - 1). No two listeners get the
   * same port with up to 50 services of each kind.
   */
  readonly ports: Readonly<Record<string, number>>;
}

/** The listener that serves `/metrics`, `/healthz`, `/readyz` and `/restart-check`. */
export const MONITOR = 'monitor';

const SETTINGS: Readonly<Record<ProcessRole, DevSettings>> = {
  controller: {
    group: 'controllers',
    firstId: 101,
    monitorPort: 9405,
    grpc: 'CONTROLLER',
    clients: [],
  },
  broker: {
    group: 'brokers',
    firstId: 1,
    monitorPort: 9404,
    grpc: 'INTERNAL',
    clients: ['PLAINTEXT'],
  },
  gateway: {
    group: 'gateways',
    firstId: 201,
    monitorPort: 9406,
    grpc: 'GRPC',
    clients: ['GRPC', 'HTTP'],
  },
  zookeeper: {
    group: 'shims',
    firstId: 301,
    monitorPort: 9407,
    grpc: 'GRPC',
    clients: ['ZOOKEEPER'],
  },
  registry: {
    group: 'registries',
    firstId: 401,
    monitorPort: 9408,
    grpc: 'GRPC',
    clients: ['HTTP'],
  },
};

/** The kinds of services, in the order in which they are listed and started. */
export const DEV_KINDS: readonly DevKind[] = PROCESS_ROLES.map(devKind);

/** Shutdown order, so that each service stops before those it depends on. Roles in the same group stop concurrently. */
export const STOP_ORDER: readonly (readonly ProcessRole[])[] = [STATELESS_ROLES, ['broker'], ['controller']];

/** Returns the settings of a role. */
export function devKind(role: ProcessRole): DevKind {
  const settings = SETTINGS[role];
  return { role, ...settings, ports: { ...SERVICES[role].ports, [MONITOR]: settings.monitorPort } };
}

/** Returns one value for each kind of service. */
export function byGroup<Value>(valueOf: (kind: DevKind) => Value): Record<DevGroup, Value> {
  return Object.fromEntries(DEV_KINDS.map((kind) => [kind.group, valueOf(kind)])) as Record<DevGroup, Value>;
}
