import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { zookeeperTls, type ZookeeperTls } from './zookeeper-tls';

/** How a broker in ZooKeeper mode, or a controller during a migration, connects and authenticates to ZooKeeper. */
export interface ZookeeperConfig {
  /** `zookeeper.connect` as configured: `host:port,host:port/chroot`. */
  readonly connect: string;
  readonly timeoutMs: number;
  readonly connectionTimeoutMs: number;
  readonly inFlightMax: number;
  /** Set if connections to ZooKeeper use TLS. */
  readonly tls?: ZookeeperTls;
  /** `user:password` for ZooKeeper's `digest` authentication scheme. */
  readonly digest?: string;
  /** `zookeeper.set.acl`: whether the broker creates znodes with ACLs that allow only brokers to modify them. */
  readonly setsAcl: boolean;
}

/** Whether the node is a broker in ZooKeeper mode. A controller has `zookeeper.connect` too during a migration. */
export function isZookeeperModeBroker(server: ServerConfig): boolean {
  return server.string('zookeeper.connect') !== undefined && !server.list('process.roles').includes('controller');
}

/** Reads the ZooKeeper client configs, and adds any errors to `problems`. Undefined if the node uses no ZooKeeper. */
export function zookeeperConfig(server: ServerConfig, problems: ConfigProblem[]): ZookeeperConfig | undefined {
  const connect = server.string('zookeeper.connect');
  if (connect === undefined) return undefined;
  const timeoutMs = server.number('zookeeper.session.timeout.ms');
  const tls = zookeeperTls(server, problems);
  const digest = server.text('zookeeper.digest.credentials');
  const setsAcl = server.boolean('zookeeper.set.acl');
  const hasCertificate = tls !== undefined && server.isGiven('zookeeper.ssl.keystore.location');
  if (setsAcl && digest === undefined && !hasCertificate) {
    const message =
      'requires the node to authenticate to ZooKeeper; set zookeeper.digest.credentials, or a TLS certificate in zookeeper.ssl.keystore.location (SASL is not supported)';
    problems.push({ origin: server.origin('zookeeper.set.acl'), key: 'zookeeper.set.acl', message });
  }
  return {
    connect,
    timeoutMs,
    connectionTimeoutMs: server.number('zookeeper.connection.timeout.ms') ?? timeoutMs,
    inFlightMax: server.number('zookeeper.max.in.flight.requests'),
    ...(tls === undefined ? {} : { tls }),
    ...(digest === undefined ? {} : { digest }),
    setsAcl,
  };
}
