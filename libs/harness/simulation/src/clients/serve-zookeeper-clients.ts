import type { ServiceHost } from '@milena/platform';
import type { ZookeeperServer } from '@milena/zookeeper-server';

/** The RPC method name that carries ZooKeeper connections over the simulated network. */
export const ZOOKEEPER_CONNECTION = '/zookeeper/connection';

const STAMP_BYTES = 8;

/** A packet from a ZooKeeper server, with its send time for the checkers. */
export interface SentPacket {
  readonly packet: Buffer;
  /** Send time, in virtual milliseconds. */
  readonly sentMs: number;
}

/** Options of `serveZookeeperClients`. */
export interface ServeZookeeperOptions {
  readonly host: ServiceHost;
  readonly accept: ZookeeperServer['accept'];
  /** Returns the virtual time in milliseconds. */
  readonly nowMs: () => number;
}

/**
 * Serves the ZooKeeper protocol to simulated clients. A stream is a connection, and each message is a packet without
 * its length prefix. Packets from the server are prefixed with their send time.
 */
export function serveZookeeperClients({ host, accept, nowMs }: ServeZookeeperOptions): void {
  host.stream(ZOOKEEPER_CONNECTION, (stream, { peer }) => {
    const client = accept({
      remoteAddress: peer,
      send: (packet) => stream.send(stamped({ packet, sentMs: nowMs() })),
      close: () => stream.end(),
    });
    // Like the real listener, read nothing while the server applies backpressure.
    let isRead = Promise.resolve();
    return {
      onMessage(packet) {
        isRead = isRead.then(() => client.receive(Buffer.from(packet)));
      },
      onClosed() {
        client.closed();
        stream.end();
      },
    };
  });
}

/** Splits a message from a server into its send time and its packet. */
export function readSentPacket(message: Uint8Array): SentPacket {
  const bytes = Buffer.from(message);
  return { packet: bytes.subarray(STAMP_BYTES), sentMs: bytes.readDoubleBE() };
}

function stamped({ packet, sentMs }: SentPacket): Buffer {
  const stamp = Buffer.alloc(STAMP_BYTES);
  stamp.writeDoubleBE(sentMs);
  return Buffer.concat([stamp, packet]);
}
