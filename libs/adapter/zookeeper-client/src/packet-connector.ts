import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import type { Endpoint } from '@milena/model';
import type { PacketConnection, PacketConnector, PacketHandlers } from '@milena/platform';
import { BadPacketLength, PacketAssembler, SocketOutput } from '@milena/zookeeper-listener';

/** The names of some million children. */
const PACKET_BYTES_MAX = 64 * 1024 * 1024;

interface OpeningSocket {
  readonly socket: Socket;
  /** The event that says that packets can be sent. */
  readonly opened: 'connect' | 'secureConnect';
}

/** How connections are secured; certificates and keys are PEM texts. */
export interface ConnectorTls {
  /** Certificates that the server's is checked against; those of the runtime when not given. */
  readonly trusted?: Buffer;
  /** The client's private key and certificates, for a server that asks who it is. */
  readonly own?: Buffer;
  /** Password of the private key. */
  readonly password?: string;
  /** Whether the server's certificate has to name its host. */
  readonly checksHost: boolean;
}

/** What a connector allows servers, and how it reaches them. */
export interface PacketConnectorOptions {
  /** Longest packet that is taken: a client's `jute.maxbuffer`; 64 MiB when not given. */
  readonly packetBytesMax?: number;
  /** Set for TLS: ZooKeeper's `secureClientPort`. */
  readonly tls?: ConnectorTls;
}

/** Connections to ZooKeeper servers over TCP or TLS. */
export function createPacketConnector({
  packetBytesMax = PACKET_BYTES_MAX,
  tls,
}: PacketConnectorOptions = {}): PacketConnector {
  return { connect: (server, handlers) => carryPackets(openSocket(server, tls), handlers, packetBytesMax) };
}

function openSocket({ host, port }: Endpoint, tls: ConnectorTls | undefined): OpeningSocket {
  const to = { host, port, noDelay: true, keepAlive: true };
  if (tls === undefined) return { socket: connect(to), opened: 'connect' };
  const { trusted: ca, own, password: passphrase, checksHost } = tls;
  const socket = connectSecurely({
    ...to,
    ...(ca === undefined ? {} : { ca }),
    ...(own === undefined ? {} : { key: own, cert: own }),
    ...(passphrase === undefined ? {} : { passphrase }),
    ...(checksHost ? {} : { checkServerIdentity: () => undefined }),
  });
  return { socket, opened: 'secureConnect' };
}

function carryPackets(
  { socket, opened }: OpeningSocket,
  handlers: PacketHandlers,
  packetBytesMax: number,
): PacketConnection {
  const output = new SocketOutput(socket, () => undefined);
  const assembler = new PacketAssembler(packetBytesMax);
  let reason = 'closed';
  const onPacket = (packet: Buffer): boolean => {
    handlers.onPacket(packet);
    return !socket.destroyed;
  };
  socket.on(opened, () => handlers.onOpen());
  socket.on('data', (chunk) => {
    try {
      if (!socket.destroyed) assembler.push(chunk, onPacket);
    } catch (error) {
      if (!(error instanceof BadPacketLength)) throw error;
      socket.destroy(error);
    }
  });
  // The error for a name with several addresses has a code and no message.
  socket.on('error', ({ message, code = '' }: NodeJS.ErrnoException) => (reason = message || code));
  socket.on('close', () => handlers.onClosed(reason));
  return { send: (packet) => output.send(packet), close: () => void socket.destroy() };
}
