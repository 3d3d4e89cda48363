import { arch, hostname, release, type as systemName } from 'node:os';
import type { NodeConfig } from '@milena/config';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { admissionLimits, type AdmissionLimits } from '@milena/connection-admission';
import { clientConnectionsMax } from '@milena/service-process';
import { whitelistedWords } from '@milena/zookeeper';
import type { ZookeeperSettings } from '@milena/zookeeper-server';

/** The ZooKeeper version that the shim reports and emulates, in the format that tools parse. */
const VERSION = '3.8.4-milena, built on 2026-11-22 00:00 UTC';

/** Derives the settings of the ZooKeeper server from the node configuration. */
export function shimSettings({ server, nodeId, endpoints, metadataDir, isDiskless }: NodeConfig): ZookeeperSettings {
  const dataDir = isDiskless ? '' : metadataDir;
  const tickTimeMs = server.number('zookeeper.tick.time.ms');
  const minMs = ifPositive(server.number('zookeeper.min.session.timeout.ms')) ?? 2 * tickTimeMs;
  const maxMs = Math.max(minMs, ifPositive(server.number('zookeeper.max.session.timeout.ms')) ?? 20 * tickTimeMs);
  return {
    version: VERSION,
    tickMs: tickTimeMs,
    sessionTimeouts: { minMs, maxMs },
    staleReadsMs: tickTimeMs * server.number('zookeeper.sync.limit'),
    watchLimits: {
      watcherBytesMax: server.number('zookeeper.watch.bytes.per.connection.max'),
      totalBytesMax: server.number('zookeeper.watch.bytes.max'),
    },
    hiddenListener: server.string('inter.broker.listener.name').toUpperCase(),
    kafkaChroot: server.string('zookeeper.kafka.chroot'),
    superUsers: server.string('super.users'),
    hasAuthorizer: server.string('authorizer.class.name') !== '',
    allowsWithoutAcl: server.boolean('allow.everyone.if.no.acl.found'),
    enabledWords: whitelistedWords(server.list('zookeeper.4lw.commands.whitelist')),
    configuration: {
      clientPort: endpoints.zookeeper?.client.port ?? 0,
      secureClientPort: endpoints.zookeeper?.secureClient?.port ?? -1,
      dataDir,
      dataLogDir: dataDir,
      tickTime: tickTimeMs,
      maxClientCnxns: server.number('zookeeper.max.client.cnxns'),
      minSessionTimeout: minMs,
      maxSessionTimeout: maxMs,
      clientPortListenBacklog: 511,
      serverId: nodeId,
    },
    environment: {
      'host.name': hostname(),
      'node.version': process.version,
      'os.name': systemName(),
      'os.arch': arch(),
      'os.version': release(),
    },
  };
}

/** Returns the connection limits, which apply across all client ports. */
export function clientLimits(config: NodeConfig): AdmissionLimits {
  const { server } = config;
  const perAddress = ifPositive(server.number('zookeeper.max.client.cnxns'));
  const total = Math.min(ifPositive(server.number('zookeeper.max.cnxns')) ?? Infinity, clientConnectionsMax(config));
  return {
    creationRateMax: admissionLimits(withoutDynamicConfigs(server), total).creationRateMax,
    connectionsMax: total,
    connectionsPerIpMax: () => perAddress ?? total,
  };
}

/** ZooKeeper treats a timeout of -1, and a connection limit of 0 or less, as not set. */
function ifPositive(value: number | undefined): number | undefined {
  return value !== undefined && value > 0 ? value : undefined;
}
