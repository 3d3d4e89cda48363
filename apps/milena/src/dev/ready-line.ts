import type { ProcessRole } from '@milena/model';

/** A process of a dev cluster. Running `argv` in `cwd` restarts it. */
export interface ReadyProcess {
  readonly role: ProcessRole;
  readonly id: number;
  readonly pid: number;
  readonly argv: readonly string[];
  readonly cwd: string;
  /** Addresses as `host:port`, by listener name. */
  readonly listeners: Readonly<Record<string, string>>;
}

/** Client addresses by protocol, as `host:port,...`. Empty if no service serves the protocol. */
export interface DevAddresses {
  /** Addresses of the brokers' Kafka listeners. */
  readonly bootstrap: string;
  /** Addresses of the controllers' gRPC listeners. */
  readonly controllers: string;
  /** Addresses of the admin API over gRPC. */
  readonly admin: string;
  /** Addresses of the admin API as JSON over HTTP. */
  readonly http: string;
  /** Addresses of the shims' ZooKeeper listeners. */
  readonly zookeeper: string;
  /** Addresses of the schema registries' REST API. */
  readonly registry: string;
}

/** Collects the nodes' listener addresses by protocol. */
export function addressesOf(nodes: readonly Pick<ReadyProcess, 'role' | 'listeners'>[]): DevAddresses {
  const all = (role: ProcessRole, name: string) =>
    nodes
      .filter((node) => node.role === role)
      .flatMap(({ listeners }) => listeners[name] ?? [])
      .join(',');
  return {
    bootstrap: all('broker', 'PLAINTEXT'),
    controllers: all('controller', 'CONTROLLER'),
    admin: all('gateway', 'GRPC'),
    http: all('gateway', 'HTTP'),
    zookeeper: all('zookeeper', 'ZOOKEEPER'),
    registry: all('registry', 'HTTP'),
  };
}

/** The JSON object that `milena dev --json` writes to stdout when the cluster is ready. */
export interface ReadyLine extends Omit<DevAddresses, 'controllers'> {
  readonly ready: true;
  readonly processes: readonly ReadyProcess[];
}

/** Formats the {@link ReadyLine} of these processes, with its line break. */
export function readyLine(processes: readonly ReadyProcess[]): string {
  const { bootstrap, admin, http, zookeeper, registry } = addressesOf(processes);
  const shown = processes.map(({ role, id, pid, argv, cwd, listeners }) => ({ role, id, pid, argv, cwd, listeners }));
  const line: ReadyLine = { ready: true, bootstrap, admin, http, zookeeper, registry, processes: shown };
  return `${JSON.stringify(line)}\n`;
}
