import type { Connector, PacketConnector, Timers } from '@milena/platform';
import { readSentPacket, ZOOKEEPER_CONNECTION } from './serve-zookeeper-clients';

/**
 * Adapts the simulated network to the `PacketConnector` of the production ZooKeeper client; a stream is a connection.
 */
export function packetConnectorOf(connector: Connector, timers: Timers): PacketConnector {
  return {
    connect(endpoint, handlers) {
      const channel = connector.connect(endpoint, 'zookeeper');
      let isOver = false;
      const end = (reason: string): void => {
        if (isOver) return;
        isOver = true;
        channel.close();
        handlers.onClosed(reason);
      };
      const stream = channel.openStream(ZOOKEEPER_CONNECTION, {
        onMessage: (message) => {
          if (!isOver) handlers.onPacket(readSentPacket(message).packet);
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
