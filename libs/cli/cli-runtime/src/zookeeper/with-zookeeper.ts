import { printable } from '@milena/model';
import { noMeter, noTracer, silentLogger, type PacketConnector } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { callTo, parseConnectString, type ZookeeperError } from '@milena/zookeeper';
import { openZookeeperSession, type ZookeeperSession } from '@milena/zookeeper-driver';
import { createPacketConnector } from '@milena/packet-sockets';
import { CommandFailure } from '../command-failure';
import { zookeeperProperties } from './zookeeper-properties';

/** Maximum number of requests in flight. Commands read whole trees, for which a broker's default of 10 is too slow. */
const IN_FLIGHT_MAX = 128;

const HINTS: Partial<Record<ZookeeperError, string>> = {
  NoAuth: "the znode's ACL denies access; set zookeeper.digest.credentials in the ZooKeeper properties file",
  AuthFailed: 'the server rejected the credentials',
  ConnectionLoss: 'the server did not respond; check that it is running, and run the command again',
  SessionExpired: 'the session expired; run the command again',
};

/** The ZooKeeper ensemble or shim that a command connects to. */
export interface ZookeeperTarget {
  /** `host:port,host:port/chroot`, as in Kafka's `zookeeper.connect`. */
  readonly connect: string;
  /** Path of a properties file with Kafka's `zookeeper.*` keys for TLS, digest credentials and timeouts. */
  readonly configFile?: string | undefined;
}

/**
 * Opens a ZooKeeper session, calls `use`, and closes the session. Paths are relative to the chroot. Throws a
 * CommandFailure if the settings are invalid (exit code 2), no server responds (1) or the chroot does not exist (3).
 */
export async function withZookeeper<Value>(
  { connect, configFile }: ZookeeperTarget,
  use: (session: ZookeeperSession) => Promise<Value>,
): Promise<Value> {
  const address = parseConnectString(connect);
  if (!address.ok) throw new CommandFailure(2, `invalid ZooKeeper connect string: ${address.error.message}`);
  const { tls, digest, timeoutMs, connectionTimeoutMs } = zookeeperProperties(connect, configFile);
  let closeReason = 'no response';
  const session = openZookeeperSession({
    platform: createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter }),
    connector: reportingClose(createPacketConnector(tls && { tls }), (reason) => (closeReason = reason)),
    address: address.value,
    timeoutMs,
    connectionTimeoutMs,
    inFlightMax: IN_FLIGHT_MAX,
    credentials: digest === undefined ? [] : [{ scheme: 'digest', credentials: Buffer.from(digest) }],
    // Commands set no watches, and they see the end of the session in the results of their calls.
    onWatchEvent: () => undefined,
    onEnded: () => undefined,
  });
  try {
    const root = await session.request(callTo.exists('/'));
    if (!root.ok && root.error === 'ConnectionLoss') {
      const hint = 'check the address, and the zookeeper.ssl.* keys if the port requires TLS';
      throw new CommandFailure(1, `failed to connect to ZooKeeper at ${connect} (${closeReason}); ${hint}`);
    }
    if (!root.ok && root.error !== 'NoAuth') throw zookeeperFailure(`ZooKeeper at ${connect}`, root.error);
    if (root.ok && root.value === undefined)
      throw new CommandFailure(3, `ZooKeeper at ${connect}: the chroot ${address.value.chroot} does not exist`);
    return await use(session);
  } finally {
    await session.close();
  }
}

/** Converts the error of a ZooKeeper call to a CommandFailure. `subject` names the operation or the znode. */
export function zookeeperFailure(subject: string, error: ZookeeperError): CommandFailure {
  const hint = HINTS[error];
  return new CommandFailure(1, `${printable(subject)}: ${error}${hint === undefined ? '' : `: ${hint}`}`);
}

function reportingClose(connector: PacketConnector, onClosed: (reason: string) => void): PacketConnector {
  return {
    connect: (server, handlers) =>
      connector.connect(server, {
        ...handlers,
        onClosed(reason) {
          onClosed(reason);
          handlers.onClosed(reason);
        },
      }),
  };
}
