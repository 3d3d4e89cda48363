import type { Connector, PacketConnector, Timers } from '@milena/platform';
import { KAFKA_CONNECTION } from './serve-kafka-clients';
import { readSentPacket, ZOOKEEPER_CONNECTION } from './serve-zookeeper-clients';

const ZOOKEEPER_PACKETS = {
  name: 'zookeeper',
  method: ZOOKEEPER_CONNECTION,
  packetOf: (message: Uint8Array): Buffer => readSentPacket(message).packet,
};

/** How the simulated network carries the Kafka protocol. */
export const KAFKA_PACKETS: typeof ZOOKEEPER_PACKETS = {
  name: 'kafka',
  method: KAFKA_CONNECTION,
  packetOf: (message) => Buffer.from(message),
};

/** Adapts the simulated network to the `PacketConnector` of the production clients; a stream is a connection. */
export function packetConnectorOf(connector: Connector, timers: Timers, protocol = ZOOKEEPER_PACKETS): PacketConnector {
  return {
    connect(endpoint, handlers) {
      const channel = connector.connect(endpoint, protocol.name);
      let isOver = false;
      const end = (reason: string): void => {
        if (isOver) return;
        isOver = true;
        channel.close();
        handlers.onClosed(reason);
      };
      const stream = channel.openStream(protocol.method, {
        onMessage: (message) => {
          if (!isOver) handlers.onPacket(protocol.packetOf(message));
        },
        onClosed: (failure) => end(failure?.message ?? 'closed by the server'),
      });
      timers.after(0, () => {
        if (!isOver) handlers.onOpen();
      });
      return {
        send: (packet) => {
          if (!isOver) stream.send(Buffer.from(packet));
        },
        close: () => {
          stream.cancel();
          timers.after(0, () => end('closed'));
        },
      };
    },
  };
}
