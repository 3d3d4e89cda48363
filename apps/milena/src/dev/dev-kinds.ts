/** The role of a dev cluster service, as named in `process.roles`. */
export type DevRole = 'controller' | 'broker' | 'gateway' | 'zookeeper';

/** The number of services of each kind. The property names are also the keys in `cluster.json`. */
export interface DevCounts {
  readonly controllers: number;
  readonly brokers: number;
  readonly gateways: number;
  readonly shims: number;
}

/** The settings shared by all services of one kind. */
export interface DevKind {
  readonly role: DevRole;
  readonly group: keyof DevCounts;
  /** Node id of the first service. Ids are unique across kinds. */
  readonly firstId: number;
  /**
   * Ports of the first service, by listener name; the n-th service adds 100 x (n - 1). The last two digits differ
   * between kinds.
   */
  readonly ports: Readonly<Record<string, number>>;
  /** Name of the gRPC listener, which also serves the health service. */
  readonly grpc: string;
  /** Name of the service's directory in apps/. */
  readonly app: string;
  /** Time after which the service is killed if it has not stopped. Every service exits on its own within 10 s. */
  readonly stopWithinMs: number;
}

/**
 * The listener that serves `/metrics`, `/healthz` and `/readyz`. A gateway serves them on its `HTTP` listener instead.
 */
export const MONITOR = 'monitor';

/** The kinds of services, in the order in which they are listed and started. */
export const DEV_KINDS: readonly DevKind[] = [
  {
    role: 'controller',
    group: 'controllers',
    firstId: 101,
    ports: { CONTROLLER: 9093, [MONITOR]: 9405 },
    grpc: 'CONTROLLER',
    app: 'controller-quorum',
    stopWithinMs: 5_000,
  },
  {
    role: 'broker',
    group: 'brokers',
    firstId: 1,
    ports: { PLAINTEXT: 9092, INTERNAL: 9094, [MONITOR]: 9404 },
    grpc: 'INTERNAL',
    app: 'broker',
    stopWithinMs: 11_000,
  },
  {
    role: 'gateway',
    group: 'gateways',
    firstId: 201,
    ports: { GRPC: 9644, HTTP: 8080 },
    grpc: 'GRPC',
    app: 'admin-gateway',
    stopWithinMs: 5_000,
  },
  {
    role: 'zookeeper',
    group: 'shims',
    firstId: 301,
    ports: { ZOOKEEPER: 2181, GRPC: 9095, [MONITOR]: 9407 },
    grpc: 'GRPC',
    app: 'zookeeper-shim',
    stopWithinMs: 5_000,
  },
];

/** Shutdown order, so that each service stops before those it depends on. Roles in the same group stop concurrently. */
export const STOP_ORDER: readonly (readonly DevRole[])[] = [['gateway', 'zookeeper'], ['broker'], ['controller']];

/** Returns the settings of a role. */
export function devKind(role: DevRole): DevKind {
  const kind = DEV_KINDS.find((each) => each.role === role);
  if (kind === undefined) throw new TypeError(`${role} is not a dev cluster role`);
  return kind;
}
